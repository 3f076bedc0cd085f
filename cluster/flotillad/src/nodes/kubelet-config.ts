import { join } from "node:path";
import { NODE_PATHS, type NodeLayout } from "@flotilla/cluster-spec";
import { stringify } from "yaml";

export const KUBELET_CONFIG = "config.yaml";
export const kubeletConfigFile = (paths: NodeLayout): string => join(paths.kubelet, KUBELET_CONFIG);

type ToFields = (value: string) => object;

/** The flags that kubeadm sets in the KubeletConfiguration, where users expect to edit them. */
const FIELDS: Record<string, ToFields> = {
  "client-ca-file": (value) => ({
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: value },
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
  "pod-manifest-path": (value) => ({ staticPodPath: value }),
  "resolv-conf": (value) => ({ resolvConf: value }),
  "tls-cert-file": (value) => ({ tlsCertFile: value }),
  "tls-private-key-file": (value) => ({ tlsPrivateKeyFile: value }),
};

/**
 * Splits a kubelet's settings into the text of its config.yaml and the remaining flags. Flags take
 * precedence over the file.
 * @param settings flags in the form --name=value
 */
export function splitKubeletSettings(settings: readonly string[]): {
  config: string;
  flags: string[];
} {
  const config = { apiVersion: "kubelet.config.k8s.io/v1beta1", kind: "KubeletConfiguration" };
  const flags = [`--config=${kubeletConfigFile(NODE_PATHS)}`];
  for (const setting of settings) {
    const equals = setting.indexOf("=");
    const toFields = FIELDS[setting.slice("--".length, equals)];
    if (toFields) Object.assign(config, toFields(setting.slice(equals + 1)));
    else flags.push(setting);
  }
  return { config: stringify(config, { lineWidth: 0, sortMapEntries: true }), flags };
}

export const KUBELET_DEFAULTS = "/etc/default/kubelet";
export const KUBELET_DEFAULTS_TEXT = "KUBELET_EXTRA_ARGS=\n";
