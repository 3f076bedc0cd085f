import { isConditionTrue, type Node, type Pod } from "@flotilla/api";
import type { Leaders } from "@flotilla/control";
import { COMPONENT_STATES, describeComponents } from "@flotilla/control/nodes.ts";
import type { StatusReply } from "@flotilla/rpc/control";
import type { NodeComponent } from "@flotilla/rpc/node";
import { getInternalIp } from "./hosts.ts";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

/** Nodes, system pods and leaders, as read from the API, and what the agents add. */
export interface ClusterSnapshot {
  nodes: readonly Node[];
  /** The pods in kube-system. */
  pods: readonly Pod[];
  leaders: Leaders;
  /** The components that the hosts' agents have reported, by host. */
  reported: ReadonlyMap<string, readonly NodeComponent[]>;
}

type NodeSummary = StatusReply["nodes"][number];
type Component = StatusReply["components"][number];

/**
 * Returns a node's state according to its Ready condition. If a kubelet stops reporting, there is
 * no way to know from here whether its host is running.
 */
function getNodeState({ status }: Node): string {
  const ready = status?.conditions?.find(({ type }) => type === "Ready")?.status;
  return ready === "True" ? "running" : ready === "False" ? "not ready" : "unreachable";
}

export const buildNodeStatuses = (nodes: readonly Node[]): NodeSummary[] =>
  nodes.map((node) => ({
    name: node.metadata.name!,
    role: CONTROL_PLANE in (node.metadata.labels ?? {}) ? "control-plane" : "worker",
    address: getInternalIp(node),
    state: getNodeState(node),
    runtime: node.status?.nodeInfo?.containerRuntimeVersion?.split("://")[0] ?? "",
  }));

/**
 * Returns the name of a system pod's component. Static pods have the label `component`, and addons
 * `k8s-app`.
 */
const getComponentName = ({ metadata }: Pod): string | undefined =>
  metadata.labels?.["component"] ?? metadata.labels?.["k8s-app"];

const addName = (entry: Omit<Component, "name" | "leader">) => ({
  ...entry,
  name: `${entry.component}-${entry.node}`,
});

/**
 * Combines what the API knows about components, such as their readiness, with what the agents see
 * of their processes.
 */
export function mergeComponents({ nodes, pods, leaders, reported }: ClusterSnapshot): Component[] {
  const kubelets = buildNodeStatuses(nodes).map(({ name, state }) => ({
    component: "kubelet",
    node: name,
    state,
    restarts: 0,
    pid: 0,
  }));

  const others: Omit<Component, "name" | "leader">[] = [];
  for (const pod of pods) {
    const component = getComponentName(pod);
    const node = pod.spec?.nodeName;
    if (!component || !node) continue;
    const state = isConditionTrue(pod.status?.conditions, "Ready") ? "running" : "not ready";
    const restarts = (pod.status?.containerStatuses ?? []).reduce(
      (sum, { restartCount = 0 }) => sum + restartCount,
      0,
    );
    others.push({ component, node, state, restarts, pid: 0 });
  }

  const fromApi = [...others, ...kubelets].map(addName);
  const unready = new Set(
    fromApi.filter(({ state }) => state === "not ready").map(({ name }) => name),
  );

  const fromAgents = [...reported].flatMap(([node, components]) =>
    components.map(({ component, state, restarts, pid }) =>
      addName({ component, node, restarts, pid, state: COMPONENT_STATES[state] }),
    ),
  );
  const unreported = fromApi.filter(
    ({ node, component }) => !reported.get(node)?.some((each) => each.component === component),
  );

  const all = [...fromAgents, ...unreported].sort((a, b) => (a.node < b.node ? -1 : 1));
  return describeComponents(all, leaders, unready);
}

/** Returns a warning with advice for each unreachable host. */
export const hostWarnings = (nodes: readonly Node[]): string[] =>
  buildNodeStatuses(nodes)
    .filter(({ state }) => state === "unreachable")
    .map(
      ({ name }) =>
        `${name} has stopped reporting. If it runs, /var/log/flotilla/kubelet.log on it says why, and \`flotilla certs check-expiration\` whether its certificates have expired. If it is permanently gone: kubectl delete node ${name}`,
    );
