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
  "rotate-certificates": (value) => ({ rotateCertificates: value === "true" }),
  "serialize-image-pulls": (value) => ({ serializeImagePulls: value === "true" }),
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
  const flags: string[] = [];
  for (const setting of settings) {
    const equals = setting.indexOf("=");
    const toFields = FIELDS[setting.slice("--".length, equals)];
    if (toFields) {
      Object.assign(config, toFields(setting.slice(equals + 1)));
    } else {
      flags.push(setting);
    }
  }
  return { config: stringify(config, { lineWidth: 0, sortMapEntries: true }), flags };
}

/** The file with the flags that kubeadm has chosen for a node, in the kubelet's directory. */
export const KUBEADM_FLAGS = "kubeadm-flags.env";

/** Returns the text of kubeadm-flags.env, quoted as systemd.exec(5) describes. */
export function formatKubeadmFlags(flags: readonly string[]): string {
  const words = flags.map((flag) => flag.replaceAll(/[\s"'\\]/g, "\\$&"));
  return `KUBELET_KUBEADM_ARGS="${words.join(" ").replaceAll(/["\\]/g, "\\$&")}"\n`;
}

/** The kubelet's unit, with the same files and variables as in kind and kubeadm's packages. */
export const KUBELET_UNIT_FILES = {
  "/etc/systemd/system/kubelet.service": `[Unit]
Description=kubelet: The Kubernetes Node Agent

[Service]
ExecStart=/usr/bin/kubelet
Restart=always
`,
  "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf": `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=${NODE_PATHS.kubernetes}/bootstrap-kubelet.conf --kubeconfig=${NODE_PATHS.kubernetes}/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=${kubeletConfigFile(NODE_PATHS)}"
EnvironmentFile=-${NODE_PATHS.kubelet}/${KUBEADM_FLAGS}
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`,
  "/etc/default/kubelet": "KUBELET_EXTRA_ARGS=\n",
};
