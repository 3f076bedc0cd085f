import type { ConfigMap } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import { stringify } from "yaml";
import { getDistribution } from "../distribution.ts";
import { rangesText } from "../network.ts";
import { type ClusterSpec, DNS_DOMAIN } from "../spec.ts";
import { configMap } from "./objects.ts";

/**
 * A key in kubeadm-config that indicates to joining hosts whether pod traffic between hosts is
 * encrypted.
 */
export const POD_NETWORK = { key: "PodNetwork", encrypted: "encrypted" };

/**
 * A key in kubeadm-config that tells joining control plane nodes the cluster's failover mode,
 * unless it is the default.
 */
export const FAILOVER_KEY = "Failover";

/**
 * kubeadm's cluster configuration. Installers of network plugins and other addons read the pod and
 * Service CIDRs from it.
 */
export const kubeadmConfig = ({
  name,
  loadBalancer,
  network,
  multiHost,
  failover,
  upstream,
}: ClusterSpec): ConfigMap =>
  configMap("kubeadm-config", "kube-system", {
    ...(multiHost?.encryptPodNetwork ? { [POD_NETWORK.key]: POD_NETWORK.encrypted } : {}),
    ...(multiHost && failover !== "default" ? { [FAILOVER_KEY]: failover } : {}),
    ClusterConfiguration: stringify({
      apiVersion: "kubeadm.k8s.io/v1beta4",
      certificatesDir: "/etc/kubernetes/pki",
      clusterName: name,
      controlPlaneEndpoint: multiHost
        ? multiHost.controlPlaneEndpoint || undefined
        : joinHostPort(loadBalancer, 6443),
      etcd: { local: { dataDir: "/var/lib/etcd" } },
      kind: "ClusterConfiguration",
      kubernetesVersion: getDistribution({ upstream }).gitVersion,
      networking: {
        dnsDomain: DNS_DOMAIN,
        podSubnet: rangesText(network, "podSubnet"),
        serviceSubnet: rangesText(network, "serviceSubnet"),
      },
    }),
  });
