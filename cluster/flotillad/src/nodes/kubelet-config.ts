import { join } from "node:path";
import { getHostPath, type NodeLayout } from "@flotilla/cluster-spec";
import { stringify } from "yaml";

export const KUBELET_CONFIG = "config.yaml";
export const kubeletConfigFile = (paths: NodeLayout): string => join(paths.kubelet, KUBELET_CONFIG);

type ToFields = (value: string, paths: NodeLayout) => object;

/** The kubelet translates the paths in its configuration, so the file can have kubeadm's. */
function nodePath(hostPath: string, paths: NodeLayout): string {
  const path = hostPath.slice(paths.root.length);
  return getHostPath(paths, path) === hostPath ? path : hostPath;
}

/** The flags that kubeadm sets in the KubeletConfiguration, where users expect to edit them. */
const FIELDS: Record<string, ToFields> = {
  "client-ca-file": (value, paths) => ({
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: nodePath(value, paths) },
    },
    authorization: { mode: "Webhook" },
  }),
  "cluster-dns": (value) => ({ clusterDNS: value.split(",") }),
  "cluster-domain": (value) => ({ clusterDomain: value }),
  "eviction-hard": (value) => ({
    evictionHard: Object.fromEntries(value.split(",").map((threshold) => threshold.split("<"))),
  }),
  "eviction-pressure-transition-period": (value) => ({ evictionPressureTransitionPeriod: value }),
  "image-gc-high-threshold": (value) => ({ imageGCHighThresholdPercent: Number(value) }),
  "image-gc-low-threshold": (value) => ({ imageGCLowThresholdPercent: Number(value) }),
  "pod-manifest-path": (value, paths) => ({ staticPodPath: nodePath(value, paths) }),
  "resolv-conf": (value) => ({ resolvConf: value }),
  "tls-cert-file": (value, paths) => ({ tlsCertFile: nodePath(value, paths) }),
  "tls-private-key-file": (value, paths) => ({ tlsPrivateKeyFile: nodePath(value, paths) }),
};

/**
 * Splits a kubelet's settings into the text of its config.yaml and the remaining flags. Flags take
 * precedence over the file.
 * @param settings flags in the form --name=value
 */
export function splitKubeletSettings(
  settings: readonly string[],
  paths: NodeLayout,
): { config: string; flags: string[] } {
  const config = { apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration" };
  const flags = [`--config=${kubeletConfigFile(paths)}`];
  for (const setting of settings) {
    const equals = setting.indexOf("=");
    const toFields = FIELDS[setting.slice("--".length, equals)];
    if (toFields) Object.assign(config, toFields(setting.slice(equals + 1), paths));
    else flags.push(setting);
  }
  return { config: stringify(config, { lineWidth: 0, sortMapEntries: true }), flags };
}

export const KUBELET_DEFAULTS = "/etc/default/kubelet";
export const KUBELET_DEFAULTS_TEXT = "KUBELET_EXTRA_ARGS=\n";
