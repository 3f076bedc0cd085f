import type { ConfigMap, DaemonSet, Deployment, Service } from "@flotilla/api";
import { NOT_ON_HOLLOW_NODES } from "@flotilla/api/hollow.ts";
import { urlHost } from "@flotilla/base";
import { stringify } from "yaml";
import { getDistribution } from "../distribution.ts";
import { failoverArgs, failoverFlags } from "../failover.ts";
import { withFlags } from "../flags.ts";
import { largeClusterEnv } from "../install.ts";
import { getFamilies, isIPv6Only, rangesText } from "../network.ts";
import {
  apiServiceAddress,
  type ClusterSpec,
  DNS_DOMAIN,
  dnsAddress,
  getNodeCount,
} from "../spec.ts";
import type { ClusterStatus } from "../status.ts";
import { addonMounts } from "./host-path-mounts.ts";
import {
  accessConfig,
  accountAccess,
  componentRuntime,
  hasAddonKubeconfigs,
  PROXY_ACCOUNT,
} from "./multi-host.ts";
import { networkDaemon, nodeName } from "./network-daemonset.ts";

const NAMESPACE = "kube-system";

export interface AddonConfig {
  image: (component: string) => string;
  /**
   * Directories with Node.js and the bundles. DNS pods mount them, because their root may not
   * include every host file system.
   */
  installDirs: readonly string[];
  spec: ClusterSpec;
  /** The kind of storage that backs the default StorageClass. Defaults to directories. */
  nodeStorage?: ClusterStatus["nodeStorage"];
  dnsReplicas: number;
  /** The upstream DNS server (host:port). Defaults to those in the node's resolv.conf. */
  upstreamDns?: string;
  /** The text for the ConfigMap kubelet-config. */
  kubeletConfiguration?: string;
}

export const runtimeClass = (handler: string) => ({
  apiVersion: "node.k8s.io/v1",
  kind: "RuntimeClass",
  metadata: { name: handler },
  handler,
});

const PROXY_DIRECTORY = "/var/lib/kube-proxy";

/**
 * Returns the ConfigMap kube-proxy. As in kubeadm's, empty fields stand for defaults. Here those
 * are the DaemonSet's flags.
 */
export const kubeProxyConfig = (spec: ClusterSpec): ConfigMap =>
  configMap("kube-proxy", NAMESPACE, {
    ...(!hasAddonKubeconfigs(spec) && accessConfig("kube-proxy", spec).data),
    "config.conf": stringify({
      apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
      conntrack: { tcpCloseWaitTimeout: null, tcpEstablishedTimeout: null },
      healthzBindAddress: "",
      kind: "KubeProxyConfiguration",
      logging: { verbosity: 0 },
      metricsBindAddress: "",
      mode: "",
      nftables: { minSyncPeriod: "0s", syncPeriod: "0s" },
      nodePortAddresses: null,
    }),
  });

/**
 * Returns whether kube-proxy reads its configuration from a ConfigMap. In the clone of an untrusted
 * file, the API must not decide which files kube-proxy reads.
 */
export const hasProxyConfig = (spec: ClusterSpec): boolean =>
  getDistribution(spec).capabilities.proxyConfigFile && !spec.deniesHostAccess;

/** Returns how kube-proxy gets its kubeconfig and its ConfigMap. */
function proxyAccess(config: AddonConfig) {
  const { spec } = config;
  if (!hasAddonKubeconfigs(spec)) return accountAccess("kube-proxy", config);

  const name = "kube-proxy";
  const hasFile = hasProxyConfig(spec);
  return {
    kubeconfig: "/etc/kubernetes/kube-proxy.conf",
    pod: {
      ...componentRuntime(spec),
      ...PROXY_ACCOUNT,
      ...(hasFile && { volumes: [{ name, configMap: { name } }] }),
    },
    container: hasFile && { volumeMounts: [{ name, mountPath: PROXY_DIRECTORY }] },
  };
}

export function kubeProxy(config: AddonConfig): DaemonSet {
  const access = proxyAccess(config);
  const heap = Object.entries(largeClusterEnv("kube-proxy", getNodeCount(config.spec)) ?? {}).map(
    ([name, value]) => ({ name, value }),
  );

  return networkDaemon("kube-proxy", access.pod, {
    name: "kube-proxy",
    image: config.image("kube-proxy"),
    env: [nodeName, ...heap],
    args: withFlags(
      getDistribution(config.spec).adaptArgs("kube-proxy", [
        ...(access.container ? [`--config=${PROXY_DIRECTORY}/config.conf`] : []),
        `--kubeconfig=${access.kubeconfig}`,
        "--hostname-override=$(NODE_NAME)",
        `--service-cluster-ip-range=${rangesText(config.spec.network, "serviceSubnet")}`,
        `--cluster-cidr=${rangesText(config.spec.network, "podSubnet")}`,
        // Load balancers also check the nodes' IPv6 addresses.
        ...(getFamilies(config.spec.network).includes("IPv6")
          ? ["--healthz-bind-address=[::]:10256"]
          : []),
        // The dashboard reads the connection counters over the cluster's private network. Hosts
        // have no such network.
        ...(config.spec.multiHost
          ? []
          : [
              `--metrics-bind-address=${getFamilies(config.spec.network).includes("IPv6") ? "[::]" : "0.0.0.0"}:10249`,
            ]),
      ]),
      failoverFlags(config.spec, "kube-proxy"),
      config.spec.flags["kube-proxy"],
    ),
    ...access.container,
    // A request keeps the pod out of the BestEffort QoS class, which gets the least CPU on a busy
    // node.
    resources: { requests: { cpu: "100m" } },
  });
}

const DNS_LABELS = { "k8s-app": "kube-dns" };

export function dnsDeployment(config: AddonConfig): Deployment {
  const { volumes, volumeMounts } = addonMounts(config.spec, config.installDirs);

  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "coredns", namespace: NAMESPACE, labels: DNS_LABELS },
    spec: {
      replicas: config.dnsReplicas,
      selector: { matchLabels: DNS_LABELS },
      strategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 1 } },
      template: {
        metadata: { labels: DNS_LABELS },
        spec: {
          serviceAccountName: "kube-dns",
          priorityClassName: "system-cluster-critical",
          ...componentRuntime(config.spec),
          dnsPolicy: "Default",
          affinity: NOT_ON_HOLLOW_NODES,
          tolerations: [
            { key: "CriticalAddonsOnly", operator: "Exists" },
            { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" },
          ],
          topologySpreadConstraints: [
            {
              maxSkew: 1,
              // While a cluster starts, only one node may be ready. Without this, all replicas
              // would go there and be lost with it.
              minDomains: config.dnsReplicas,
              topologyKey: "kubernetes.io/hostname",
              whenUnsatisfiable: "DoNotSchedule",
              labelSelector: { matchLabels: DNS_LABELS },
            },
          ],
          volumes,
          containers: [
            {
              name: "kube-dns",
              image: config.image("kube-dns"),
              args: [
                hasAddonKubeconfigs(config.spec)
                  ? "--kubeconfig=/etc/kubernetes/dns.conf"
                  : `--server=https://${urlHost(apiServiceAddress(config.spec))}`,
                `--domain=${DNS_DOMAIN}`,
                ...failoverArgs(config.spec, "kube-dns"),
                ...(isIPv6Only(config.spec.network) ? ["--bind-address=::"] : []),
                ...(config.spec.deniesHostAccess ? ["--corefile-local-files=false"] : []),
                ...(config.upstreamDns ? [`--upstream=${config.upstreamDns}`] : []),
              ],
              volumeMounts,
              resources: { requests: { cpu: "100m", memory: "70Mi" }, limits: { memory: "170Mi" } },
              ports: [
                { name: "dns", containerPort: 53, protocol: "UDP" },
                { name: "dns-tcp", containerPort: 53, protocol: "TCP" },
              ],
              // A short period, so that the pod becomes ready as early as possible.
              startupProbe: {
                httpGet: { path: "/ready", port: 8181 },
                periodSeconds: 1,
                failureThreshold: 120,
              },
              readinessProbe: { httpGet: { path: "/ready", port: 8181 }, periodSeconds: 5 },
              livenessProbe: {
                httpGet: { path: "/health", port: 8080 },
                initialDelaySeconds: 30,
                timeoutSeconds: 5,
                failureThreshold: 5,
              },
            },
          ],
        },
      },
    },
  } as Deployment;
}

export function dnsService(spec: ClusterSpec): Service {
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: {
      name: "kube-dns",
      namespace: NAMESPACE,
      labels: {
        ...DNS_LABELS,
        "kubernetes.io/cluster-service": "true",
        "kubernetes.io/name": "CoreDNS",
      },
      annotations: { "prometheus.io/port": "9153", "prometheus.io/scrape": "true" },
    },
    spec: {
      clusterIP: dnsAddress(spec),
      selector: DNS_LABELS,
      ports: [
        { name: "dns", port: 53, protocol: "UDP", targetPort: 53 },
        { name: "dns-tcp", port: 53, protocol: "TCP", targetPort: 53 },
      ],
    },
  } as Service;
}

/**
 * Returns the DNS configuration, in the same ConfigMap as in clusters with CoreDNS. The text is
 * kubeadm's.
 */
export const corefile = (): ConfigMap =>
  configMap("coredns", NAMESPACE, {
    Corefile: `.:53 {
    errors
    health {
       lameduck 5s
    }
    ready
    kubernetes ${DNS_DOMAIN} in-addr.arpa ip6.arpa {
       pods insecure
       fallthrough in-addr.arpa ip6.arpa
       ttl 30
    }
    prometheus :9153
    forward . /etc/resolv.conf {
       max_concurrent 1000
    }
    cache 30
    loop
    reload
    loadbalance
}
`,
  });

export function configMap(
  name: string,
  namespace: string,
  data: Record<string, string>,
): ConfigMap {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace }, data };
}
