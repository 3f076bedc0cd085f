// Groups the flat table of entries by node, for rendering.
import {
  type Entry,
  type EntryTypes,
  type Key,
  type MemberEntry,
  type NodeEntry,
  type PodEntry,
  type PodHealth,
  type ProcessEntry,
  podHealth,
  type Table,
  type TrafficEntry,
  type UnlistedEntry,
} from "@flotilla/recording";

export interface NodeView {
  name: string;
  key: Key<"node">;
  entry: NodeEntry;
  processes: { key: Key<"process">; component: string; entry: ProcessEntry }[];
  member?: MemberEntry;
  traffic?: TrafficEntry;
  /** Components whose leader is here, such as "kube-scheduler". */
  leads: string[];
  pods: Pod[];
  /** The counts of the node's other pods, which a large cluster doesn't list. */
  unlisted?: UnlistedEntry;
  faults: Key<"fault">[];
}
export interface Pod {
  key: Key<"pod">;
  entry: PodEntry;
}
export interface Fleet {
  /** Whether no API server has responded yet. */
  isStarting: boolean;
  controlPlanes: NodeView[];
  workers: NodeView[];
  /** Unscheduled pods. */
  waiting: Pod[];
  /** The number of further unscheduled pods, which are unlisted. */
  unlistedWaiting: number;
  /** The number of listed pods. */
  pods: number;
  /** The etcd leader's node. */
  leader?: string;
  /**
   * The last log entry that any member has written, and the last one that any member knows to be
   * committed.
   */
  last: number;
  committed: number;
}

/** The display order of a node's processes. Others follow by name. */
const ORDER = [
  "etcd",
  "kube-apiserver",
  "kube-scheduler",
  "kube-controller-manager",
  "kubelet",
  "container-runtime",
  "kube-proxy",
];
const rank = (component: string) => (ORDER.indexOf(component) + 1 || ORDER.length + 1) - 1;
const byName = new Intl.Collator("en", { numeric: true }).compare;

export function buildFleet(table: Table): Fleet {
  const nodes = new Map<string, NodeView>();
  const waiting: Pod[] = [];
  let pods = 0;
  let isStarting = false;

  for (const [key, entry] of table) {
    if (!key.startsWith("node/")) continue;
    const name = key.slice("node/".length);
    nodes.set(name, {
      name,
      key: key as Key<"node">,
      entry: entry as NodeEntry,
      processes: [],
      leads: [],
      pods: [],
      faults: [],
    });
  }

  for (const [key, entry] of table) {
    // Most entries are pods, so only the keys of other entries are split.
    if (key.startsWith("pod/")) {
      pods++;
      const pod: Pod = { key: key as Key<"pod">, entry: entry as PodEntry };
      (nodes.get(pod.entry.node)?.pods ?? waiting).push(pod);
      continue;
    }
    const [type, first = "", second = ""] = key.split("/");
    if (type === "cluster") {
      isStarting = (entry as EntryTypes["cluster"]).state === "starting";
    } else if (type === "leader") {
      nodes.get((entry as EntryTypes["leader"]).node)?.leads.push(first);
    } else if (type === "fault") {
      for (const name of affectedNodes(entry)) nodes.get(name)?.faults.push(key as Key<"fault">);
    } else if (type === "process") {
      nodes.get(first)?.processes.push({
        key: key as Key<"process">,
        component: second,
        entry: entry as ProcessEntry,
      });
    } else {
      const node = nodes.get(first);
      if (node && type === "member") node.member = entry as MemberEntry;
      if (node && type === "unlisted") node.unlisted = entry as UnlistedEntry;
      if (node && type === "traffic") node.traffic = entry as TrafficEntry;
    }
  }

  const all = [...nodes.values()].sort((a, b) => byName(a.name, b.name));
  for (const node of all) {
    node.processes.sort(
      (a, b) => rank(a.component) - rank(b.component) || byName(a.component, b.component),
    );
    node.pods.sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  const members = all
    .map(({ name, member }) => member && { ...member, name })
    .filter((member) => member !== undefined);
  const leader = findLeader(members);
  return {
    isStarting,
    controlPlanes: all.filter(({ entry }) => entry.role === "control-plane"),
    workers: all.filter(({ entry }) => entry.role === "worker"),
    waiting,
    unlistedWaiting: countUnlisted(table.get("unlisted/") as UnlistedEntry | undefined),
    pods,
    ...(leader !== undefined && { leader }),
    last: Math.max(0, ...members.map(({ last }) => last)),
    committed: Math.max(0, ...members.map(({ committed }) => committed)),
  };
}

/**
 * Counts the members that participate in the current term. A partitioned member soon becomes a
 * candidate or stays in an earlier term.
 */
export function countActiveMembers({ controlPlanes, leader }: Fleet): number {
  const term = controlPlanes.find(({ name }) => name === leader)?.member?.term ?? 0;
  return controlPlanes.filter(
    ({ member }) =>
      member && !["unreachable", "candidate"].includes(member.role) && member.term >= term,
  ).length;
}

/**
 * Returns whether etcd may have a leader that can't be seen: no member that responds leads or
 * campaigns, and another one runs but doesn't respond, as on an overloaded host.
 */
export function isLeaderUnknown({ leader, controlPlanes }: Fleet): boolean {
  const isSilent = ({ entry, member, processes }: NodeView) =>
    member?.role === "unreachable" &&
    entry.state === "running" &&
    processes.some(({ component, entry }) => component === "etcd" && entry.state === "running");
  return (
    leader === undefined &&
    !controlPlanes.some(({ member }) => member?.role === "candidate") &&
    controlPlanes.some(isSilent)
  );
}

/**
 * Returns whether elections can be replayed. Upstream etcd records no trace, and the trace of
 * members on other hosts isn't collected.
 */
export const hasRaftTraces = ({ controlPlanes }: Fleet): boolean =>
  controlPlanes.some(({ member }) => member?.hasTrace);

/**
 * Returns the node of the etcd leader. A partitioned member may be a stale leader, so the highest
 * term wins.
 */
function findLeader(members: readonly (MemberEntry & { name: string })[]): string | undefined {
  return members.filter(({ role }) => role === "leader").sort((a, b) => b.term - a.term)[0]?.name;
}

/** Returns the nodes that a fault affects as a whole. A process fault is shown on that process. */
function affectedNodes(entry: Entry): Set<string> {
  const { targets, flows = [] } = entry as EntryTypes["fault"];
  const names = targets
    .filter((key) => key.startsWith("node/"))
    .map((key) => key.slice("node/".length));
  return new Set([...names, ...flows.flatMap(({ from, to }) => [from, to])]);
}

/**
 * Returns the state to show for a node. Until the cluster has started, not being ready is normal.
 */
export function nodeState({ entry }: NodeView, { isStarting }: Fleet): string {
  if (entry.state !== "running") return entry.state;
  if (isStarting && !entry.ready) return "starting";
  if (entry.ready === false) return "not-ready";
  return entry.unschedulable ? "unschedulable" : "ready";
}

/**
 * Returns the state to show for a process. One that has never run on a running node has not failed:
 * it is about to start.
 */
export function processState(
  { state, startedAt, restarts }: ProcessEntry,
  node: NodeEntry,
): ProcessEntry["state"] | "starting" {
  return state === "exited" && startedAt === undefined && restarts === 0 && node.state === "running"
    ? "starting"
    : state;
}

export const podState = ({ entry }: Pod): PodHealth => podHealth(entry);

export const countUnlisted = (unlisted: UnlistedEntry = {}): number =>
  Object.values(unlisted).reduce((sum, count) => sum + count, 0);
/** Returns the number of a node's pods, listed or not. */
export const countPods = ({ pods, unlisted }: NodeView): number =>
  pods.length + countUnlisted(unlisted);

export const isHollow = ({ entry }: NodeView): boolean => entry.pool !== undefined;
export const isHealthy = ({ entry }: NodeView): boolean =>
  entry.state === "running" && entry.ready !== false;

/** Returns whether the pod or its workload is selected. */
export const isPodSelected = ({ key, entry }: Pod, selected: string | undefined): boolean =>
  selected !== undefined && (selected === key || selected === entry.owner);
