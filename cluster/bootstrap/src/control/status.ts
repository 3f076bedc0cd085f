import { isConditionTrue, type Node, type Pod } from "@flotilla/api";
import { COMPONENT_ORDER } from "@flotilla/cluster-spec/manifests/index.ts";
import type { Leaders } from "@flotilla/control";
import type { StatusReply } from "@flotilla/rpc/control";
import { type NodeComponent, NodeComponent_State } from "@flotilla/rpc/node";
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

/** If a kubelet stops reporting, there is no way to know from here whether its host is running. */
function stateOf({ status }: Node): string {
  const ready = status?.conditions?.find(({ type }) => type === "Ready")?.status;
  return ready === "True" ? "running" : ready === "False" ? "not ready" : "unreachable";
}

export const buildNodeStatuses = (nodes: readonly Node[]): NodeSummary[] =>
  nodes.map((node) => ({
    name: node.metadata.name!,
    role: CONTROL_PLANE in (node.metadata.labels ?? {}) ? "control-plane" : "worker",
    address: getInternalIp(node),
    state: stateOf(node),
    runtime: node.status?.nodeInfo?.containerRuntimeVersion?.split("://")[0] ?? "",
  }));

/** Static pods have the label `component`, and addons `k8s-app`. */
const nameOf = ({ metadata }: Pod): string | undefined =>
  metadata.labels?.["component"] ?? metadata.labels?.["k8s-app"];

const STATES = {
  [NodeComponent_State.EXITED]: "exited",
  [NodeComponent_State.PAUSED]: "paused",
  [NodeComponent_State.RUNNING]: "running",
};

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

  const others = pods.flatMap((pod) => {
    const component = nameOf(pod);
    const node = pod.spec?.nodeName;
    if (!component || !node) return [];
    const state = isConditionTrue(pod.status?.conditions, "Ready") ? "running" : "not ready";
    const restarts = (pod.status?.containerStatuses ?? []).reduce(
      (sum, { restartCount = 0 }) => sum + restartCount,
      0,
    );
    return [{ component, node, state, restarts, pid: 0 }];
  });

  const rank = (component: string) =>
    (COMPONENT_ORDER.indexOf(component) + COMPONENT_ORDER.length + 1) %
    (COMPONENT_ORDER.length + 1);
  const fromApi = [...others, ...kubelets];

  const fromAgents = [...reported].flatMap(([node, components]) =>
    components.map(({ component, state, restarts, pid }) => {
      const isUnready = fromApi.some(
        (each) => each.node === node && each.component === component && each.state === "not ready",
      );
      return {
        component,
        node,
        restarts,
        pid,
        state: isUnready && state === NodeComponent_State.RUNNING ? "not ready" : STATES[state],
      };
    }),
  );

  const isReported = ({ node, component }: (typeof fromApi)[number]) =>
    reported.get(node)?.some((each) => each.component === component);
  return [...fromAgents, ...fromApi.filter((each) => !isReported(each))]
    .map((entry) => ({
      ...entry,
      name: `${entry.component}-${entry.node}`,
      leader: leaders[entry.component as keyof Leaders] === entry.node,
    }))
    .sort((a, b) => rank(a.component) - rank(b.component) || (a.node < b.node ? -1 : 1));
}

/** Returns a warning with advice for each unreachable host. */
export const hostWarnings = (nodes: readonly Node[]): string[] =>
  buildNodeStatuses(nodes)
    .filter(({ state }) => state === "unreachable")
    .map(
      ({ name }) =>
        `${name} has stopped reporting. If it runs, /var/log/flotilla/kubelet.log on it says why, and \`flotilla certs check-expiration\` whether its certificates have expired. If it is permanently gone: kubectl delete node ${name}`,
    );
