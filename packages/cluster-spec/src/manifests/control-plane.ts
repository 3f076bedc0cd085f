import { join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import { getDistribution } from "../distribution.ts";
import { activeShortcuts, failoverArgs } from "../failover.ts";
import { type ComponentName, withFlags } from "../flags.ts";
import { largeClusterEnv } from "../install.ts";
import type { NodeLayout } from "../layout.ts";
import { loadBalancerRanges } from "../load-balancer-addresses.ts";
import { getFamilies, isIPv6Only, rangesText } from "../network.ts";
import {
  type ClusterSpec,
  getNodeCount,
  listCreatedAs,
  type NodeSpec,
  nodeAddress,
} from "../spec.ts";
import { nodeTracing, READS_TRACING_FILE, tracingArgs } from "../tracing.ts";
import { auditFlags } from "./audit.ts";
import { httpProbe, type StaticPod } from "./static-pod.ts";

/** The timing of liveness probes. It is kubeadm's, and tolerates more than a minute of slowness. */
const LIVENESS = {
  initialDelaySeconds: 10,
  periodSeconds: 10,
  timeoutSeconds: 15,
  failureThreshold: 8,
};
/**
 * The timing of startup probes. kubeadm probes only every 10 s. No traffic depends on it, but
 * `flotilla status` does.
 */
const STARTUP = { periodSeconds: 2, timeoutSeconds: 15, failureThreshold: 120 };
const READINESS = { periodSeconds: 1, timeoutSeconds: 15, failureThreshold: 3 };
/**
 * The timing of the scheduler's and the controller manager's readiness probes. No Service depends
 * on them, but `flotilla status` and `kubectl get pods` show the result.
 */
const CONTROLLER_READINESS = { periodSeconds: 10, timeoutSeconds: 15, failureThreshold: 3 };

/**
 * Returns the static pods of a control plane node: four, and one more in a cloud. A federation runs
 * no pods, so it needs no scheduler.
 */
const podBuilders = ({ cloud, federation: isFederation }: ClusterSpec) =>
  isFederation
    ? [etcd, apiserver, manager, federation]
    : [etcd, apiserver, scheduler, manager, ...(cloud ? [cloudManager] : [])];

/**
 * Returns the static pods of a control plane node. User flags take precedence over the defaults.
 */
export function controlPlanePods(
  spec: ClusterSpec,
  node: NodeSpec,
  layout: NodeLayout,
): StaticPod[] {
  const tracing = nodeTracing(spec);
  return podBuilders(spec).map((make) => {
    const base = make(spec, node, layout);
    const pod = { ...base, env: largeClusterEnv(base.component, getNodeCount(spec)) };
    const component = pod.component as ComponentName;
    const args = withFlags(
      getDistribution(spec).adaptArgs(component, [
        ...pod.args,
        ...tracingArgs(spec, component, layout),
      ]),
      spec.flags[component],
    );
    if (!tracing || !READS_TRACING_FILE.includes(component)) return { ...pod, args };
    // The kubelet only restarts a static pod if its manifest changes, so the manifest repeats what
    // the file says.
    return { ...pod, args, annotations: { "flotilla.dev/tracing": JSON.stringify(tracing) } };
  });
}

export const CONTROL_PLANE_COMPONENTS = [
  "etcd",
  "kube-apiserver",
  "kube-scheduler",
  "kube-controller-manager",
  "cloud-controller-manager",
  "federation",
] as const;
/** The order in which components are listed. */
export const COMPONENT_ORDER: readonly string[] = [
  ...CONTROL_PLANE_COMPONENTS,
  "kubelet",
  "kube-proxy",
  "kube-dns",
];

/**
 * Returns the address at which etcd, the scheduler and the controller manager serve metrics and
 * health checks. Prometheus scrapes them at the node's address, which is on the cluster's private
 * network. Hosts have no such network, so they keep kubeadm's default.
 */
function metricsAddress({ multiHost, network }: ClusterSpec): string {
  if (multiHost) return "127.0.0.1";
  return getFamilies(network).includes("IPv6") ? "::" : "0.0.0.0";
}

function etcd(spec: ClusterSpec, node: NodeSpec, layout: NodeLayout): StaticPod {
  const pki = (name: string) => join(layout.pki, "etcd", name);
  const initial = listCreatedAs(spec, "control-plane").map(
    (m) => `${m.name}=https://${m.address}:2380`,
  );

  return {
    component: "etcd",
    readsFiles: false,
    args: [
      `--name=${node.name}`,
      `--data-dir=${layout.etcdData}`,
      `--advertise-client-urls=https://${node.address}:2379`,
      `--listen-client-urls=https://127.0.0.1:2379,https://${node.address}:2379`,
      `--listen-peer-urls=https://${node.address}:2380`,
      `--initial-advertise-peer-urls=https://${node.address}:2380`,
      `--initial-cluster=${initial.join(",")}`,
      "--initial-cluster-state=new",
      ...failoverArgs(spec, "etcd"),
      ...(spec.multiHost ? [] : ["--experimental-fault-injection=true"]),
      `--initial-cluster-token=${spec.name}`,
      `--listen-metrics-urls=http://${joinHostPort(metricsAddress(spec), 2381)}`,
      `--cert-file=${pki("server.crt")}`,
      `--key-file=${pki("server.key")}`,
      "--client-cert-auth=true",
      `--trusted-ca-file=${pki("ca.crt")}`,
      `--peer-cert-file=${pki("peer.crt")}`,
      `--peer-key-file=${pki("peer.key")}`,
      "--peer-client-cert-auth=true",
      `--peer-trusted-ca-file=${pki("ca.crt")}`,
    ],
    requests: { cpu: "100m", memory: "100Mi" },
    probes: {
      liveness: httpProbe(
        {
          host: "127.0.0.1",
          port: 2381,
          path: "/health?exclude=NOSPACE&serializable=true",
          scheme: "HTTP",
        },
        LIVENESS,
      ),
    },
  };
}

function apiserver(spec: ClusterSpec, node: NodeSpec, layout: NodeLayout): StaticPod {
  const pki = (name: string) => join(layout.pki, name);
  // With kubeadm's stacked etcd, an API server only knows the local member.
  const others = activeShortcuts(spec).includes("etcd-failover")
    ? listCreatedAs(spec, "control-plane").filter(({ name }) => name !== node.name)
    : [];
  const etcdServers = [node, ...others].map((member) => `https://${member.address}:2379`);
  const address = nodeAddress(spec, node);
  const probe = (path: string) => ({ host: address, port: 6443, path, scheme: "HTTPS" as const });

  return {
    component: "kube-apiserver",
    readsFiles: true,
    args: [
      `--advertise-address=${address}`,
      ...(isIPv6Only(spec.network) ? ["--bind-address=::"] : []),
      "--allow-privileged=true",
      "--authorization-mode=Node,RBAC",
      `--client-ca-file=${pki("ca.crt")}`,
      "--enable-admission-plugins=NodeRestriction",
      // A federation runs no kube-proxy.
      ...(spec.federation ? ["--enable-aggregator-routing=true"] : []),
      "--enable-bootstrap-token-auth=true",
      `--etcd-servers=${etcdServers.join(",")}`,
      `--etcd-cafile=${pki("etcd/ca.crt")}`,
      `--etcd-certfile=${pki("apiserver-etcd-client.crt")}`,
      `--etcd-keyfile=${pki("apiserver-etcd-client.key")}`,
      `--kubelet-client-certificate=${pki("apiserver-kubelet-client.crt")}`,
      `--kubelet-client-key=${pki("apiserver-kubelet-client.key")}`,
      `--proxy-client-cert-file=${pki("front-proxy-client.crt")}`,
      `--proxy-client-key-file=${pki("front-proxy-client.key")}`,
      "--requestheader-allowed-names=front-proxy-client",
      `--requestheader-client-ca-file=${pki("front-proxy-ca.crt")}`,
      "--requestheader-extra-headers-prefix=X-Remote-Extra-",
      "--requestheader-group-headers=X-Remote-Group",
      "--requestheader-username-headers=X-Remote-User",
      "--secure-port=6443",
      "--grpc-port=6444",
      "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
      `--service-account-key-file=${pki("sa.pub")}`,
      `--service-account-signing-key-file=${pki("sa.key")}`,
      `--service-cluster-ip-range=${rangesText(spec.network, "serviceSubnet")}`,
      `--tls-cert-file=${pki("apiserver.crt")}`,
      `--tls-private-key-file=${pki("apiserver.key")}`,
      // The dashboard reads the audit log. Multi-host clusters have none.
      ...(spec.multiHost ? [] : auditFlags(spec.flags["kube-apiserver"], layout)),
      ...failoverArgs(spec, "kube-apiserver"),
    ],
    requests: { cpu: "250m" },
    probes: {
      startup: httpProbe(probe("/livez"), STARTUP),
      liveness: httpProbe(probe("/livez"), LIVENESS),
      readiness: httpProbe(probe("/readyz"), READINESS),
    },
  };
}

function scheduler(spec: ClusterSpec, _node: NodeSpec, layout: NodeLayout): StaticPod {
  const kubeconfig = join(layout.kubernetes, "scheduler.conf");
  return {
    component: "kube-scheduler",
    readsFiles: true,
    args: [
      `--authentication-kubeconfig=${kubeconfig}`,
      `--authorization-kubeconfig=${kubeconfig}`,
      `--bind-address=${metricsAddress(spec)}`,
      `--client-ca-file=${join(layout.pki, "ca.crt")}`,
      `--kubeconfig=${kubeconfig}`,
      "--leader-elect=true",
      ...failoverArgs(spec, "kube-scheduler"),
    ],
    requests: { cpu: "100m" },
    probes: healthProbes(10259),
  };
}

function manager(spec: ClusterSpec, _node: NodeSpec, layout: NodeLayout): StaticPod {
  const kubeconfig = join(layout.kubernetes, "controller-manager.conf");
  const pki = (name: string) => join(layout.pki, name);

  return {
    component: "kube-controller-manager",
    readsFiles: true,
    args: [
      "--allocate-node-cidrs=true",
      `--authentication-kubeconfig=${kubeconfig}`,
      `--authorization-kubeconfig=${kubeconfig}`,
      `--bind-address=${metricsAddress(spec)}`,
      `--client-ca-file=${pki("ca.crt")}`,
      `--cluster-cidr=${rangesText(spec.network, "podSubnet")}`,
      `--cluster-name=${spec.name}`,
      `--cluster-signing-cert-file=${pki("ca.crt")}`,
      `--cluster-signing-key-file=${pki("ca.key")}`,
      `--controllers=${spec.federation ? FEDERATION_CONTROLLERS : "*,bootstrapsigner,tokencleaner"}`,
      `--kubeconfig=${kubeconfig}`,
      "--leader-elect=true",
      // Multi-host clusters have nothing that serves extra addresses. In a cloud, the cloud
      // controller manager handles load balancers.
      ...(spec.multiHost || spec.cloud
        ? []
        : [`--load-balancer-addresses=${loadBalancerRanges(spec.network)}`]),
      `--root-ca-file=${pki("ca.crt")}`,
      `--service-account-private-key-file=${pki("sa.key")}`,
      `--service-cluster-ip-range=${rangesText(spec.network, "serviceSubnet")}`,
      "--use-service-account-credentials=true",
      ...failoverArgs(spec, "kube-controller-manager"),
    ],
    requests: { cpu: "200m" },
    probes: healthProbes(10257),
  };
}

/** Returns the cloud controller manager's config file, with the cloud's address and token. */
export const cloudConfigFile = (layout: NodeLayout): string =>
  join(layout.kubernetes, "cloud.json");

function cloudManager(spec: ClusterSpec, _node: NodeSpec, layout: NodeLayout): StaticPod {
  return {
    component: "cloud-controller-manager",
    readsFiles: true,
    args: [
      "--cloud-provider=flotilla",
      `--cloud-config=${cloudConfigFile(layout)}`,
      `--cluster-name=${spec.name}`,
      `--kubeconfig=${join(layout.kubernetes, "cloud-controller-manager.conf")}`,
      "--leader-elect=true",
      ...failoverArgs(spec, "cloud-controller-manager"),
    ],
    requests: { cpu: "100m" },
    probes: healthProbes(10258, "HTTP"),
  };
}

/**
 * The controllers that a federation needs. The others would act on objects that are only meant for
 * its members.
 */
const FEDERATION_CONTROLLERS = [
  ...[
    "namespace",
    "garbagecollector",
    "serviceaccount",
    "serviceaccount-token",
    "root-ca-cert-publisher",
    "clusterrole-aggregation",
  ],
  ...[
    "csrapproving",
    "csrsigning",
    "nodeipam",
    "nodelifecycle",
    "service-cidr",
    "validatingadmissionpolicy-status",
  ],
  ...["bootstrapsigner", "tokencleaner", "csrcleaner"],
].join(",");

/** Distributes the objects of a federation to its members. */
function federation(spec: ClusterSpec, _node: NodeSpec, layout: NodeLayout): StaticPod {
  return {
    component: "federation",
    readsFiles: true,
    args: [
      `--kubeconfig=${join(layout.kubernetes, "federation.conf")}`,
      "--leader-elect=true",
      ...failoverArgs(spec, "federation"),
    ],
    requests: { cpu: "100m" },
    probes: healthProbes(10357, "HTTP"),
  };
}

function healthProbes(port: number, scheme: "HTTP" | "HTTPS" = "HTTPS"): StaticPod["probes"] {
  const http = { host: "127.0.0.1", port, path: "/healthz", scheme };
  return {
    startup: httpProbe(http, STARTUP),
    liveness: httpProbe(http, LIVENESS),
    readiness: httpProbe(http, CONTROLLER_READINESS),
  };
}
