import { isConditionTrue, type Node, type Pod } from "@flotilla/api";
import { COMPONENT_ORDER } from "@flotilla/cluster-spec/manifests/index.ts";
import type { Leaders } from "@flotilla/control";
import type { StatusReply } from "@flotilla/rpc/control";
import { addressOf } from "./hosts.ts";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

/** Nodes, system pods and leaders, as read from the API. */
export interface ClusterSnapshot {
  nodes: readonly Node[];
  /** The pods in kube-system. */
  pods: readonly Pod[];
  leaders: Leaders;
}

type NodeSummary = StatusReply["nodes"][number];
type Component = StatusReply["components"][number];

/** If a kubelet stops reporting, there is no way to know from here whether its host is running. */
function stateOf({ status }: Node): string {
  const ready = status?.conditions?.find(({ type }) => type === "Ready")?.status;
  return ready === "True" ? "running" : ready === "False" ? "not ready" : "unreachable";
}

export const nodeStatusesOf = (nodes: readonly Node[]): NodeSummary[] =>
  nodes.map((node) => ({
    name: node.metadata.name!,
    role: CONTROL_PLANE in (node.metadata.labels ?? {}) ? "control-plane" : "worker",
    address: addressOf(node),
    state: stateOf(node),
    runtime: node.status?.nodeInfo?.containerRuntimeVersion?.split("://")[0] ?? "",
  }));

/** Static pods have the label `component`, and addons `k8s-app`. */
const nameOf = ({ metadata }: Pod): string | undefined => metadata.labels?.["component"] ?? metadata.labels?.["k8s-app"];

/** The pod's UID in the kubelet. A mirror pod's UID differs from that of its static pod. */
function kubeletUidOf({ metadata }: Pod): string {
  const uid = metadata.annotations?.["kubernetes.io/config.mirror"] ?? metadata.uid ?? "";
  // The UID is used as a pattern for cgroup paths, where a short string or a regex would match other pods too.
  return /^[0-9a-f-]{16,}$/.test(uid) ? uid : "";
}

/** `podUid` is empty for components that don't run in a pod. */
export function componentsOf({ nodes, pods, leaders }: ClusterSnapshot): (Component & { podUid: string })[] {
  const kubelets = nodeStatusesOf(nodes).map(({ name, state }) => ({
    component: "kubelet",
    node: name,
    state,
    restarts: 0,
    podUid: "",
  }));
  const others = pods.flatMap((pod) => {
    const component = nameOf(pod);
    const node = pod.spec?.nodeName;
    if (!component || !node) return [];
    const state = isConditionTrue(pod.status?.conditions, "Ready") ? "running" : "not ready";
    const restarts = (pod.status?.containerStatuses ?? []).reduce((sum, { restartCount = 0 }) => sum + restartCount, 0);
    return [{ component, node, state, restarts, podUid: kubeletUidOf(pod) }];
  });
  const rank = (component: string) => (COMPONENT_ORDER.indexOf(component) + COMPONENT_ORDER.length + 1) % (COMPONENT_ORDER.length + 1);
  return [...others, ...kubelets]
    .map((entry) => ({
      ...entry,
      name: `${entry.component}-${entry.node}`,
      pid: 0,
      leader: leaders[entry.component as keyof Leaders] === entry.node,
    }))
    .sort((a, b) => rank(a.component) - rank(b.component) || (a.node < b.node ? -1 : 1));
}

/** Returns a warning with advice for each unreachable host. */
export const hostWarnings = (nodes: readonly Node[]): string[] =>
  nodeStatusesOf(nodes)
    .filter(({ state }) => state === "unreachable")
    .map(
      ({ name }) =>
        `${name} has stopped reporting. If it runs, /var/log/flotilla/kubelet.log on it says why, and \`flotilla certs check-expiration\` whether its certificates have expired. If it is permanently gone: kubectl delete node ${name}`,
    );
