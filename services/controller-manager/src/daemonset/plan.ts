import {
  type DaemonSet,
  isPodAvailable,
  isPodReady,
  isPodTerminal,
  type Node,
  type Pod,
  type Stored,
  scaledValue,
} from "@flotilla/api";
import { omitEmpty } from "@flotilla/controller";
import { nodeShouldRunDaemonPod } from "./fit.ts";
import { getHashLabel } from "./history.ts";
import { targetNode } from "./template.ts";

export interface DaemonSetView {
  set: DaemonSet;
  /** The value of the hash label for pods of the current template. */
  hash: string;
  /** Other values of the hash label whose templates mean the same. */
  alike: ReadonlySet<string>;
  nodes: Stored<Node>[];
  /** All pods that the DaemonSet owns. */
  pods: Stored<Pod>[];
  nowMs: number;
}

export interface DaemonSetPlan {
  /** Names of the nodes that need a new pod. */
  create: string[];
  delete: Stored<Pod>[];
  /** Pods in a terminal phase. They are deleted too, the failed ones with a per-node backoff. */
  succeeded: Stored<Pod>[];
  failed: Stored<Pod>[];
  status: NonNullable<DaemonSet["status"]>;
}

/** A node that needs a pod or may keep the one that it has. */
interface NodePods {
  node: string;
  pods: Stored<Pod>[];
  shouldRun: boolean;
}

/** The pods of the current and of an old template on one node. */
interface UpdatePair extends Omit<NodePods, "pods"> {
  fresh?: Stored<Pod>;
  stale?: Stored<Pod>;
}

/** Returns a pod's sort key. Pods that have a node come first, and among them the oldest. */
const rank = ({ spec, metadata }: Pod): string =>
  `${spec?.nodeName ? 0 : 1} ${metadata.creationTimestamp} ${metadata.name}`;
const byRank = (a: Pod, b: Pod): number => (rank(a) < rank(b) ? -1 : 1);

/** Decides which pods of a DaemonSet to create and delete. */
export function planDaemonSet(view: DaemonSetView): DaemonSetPlan {
  const { set, nodes } = view;
  // A deleted pod in a terminal phase no longer uses its node, although a finalizer may hold it for
  // long.
  const existing = view.pods.filter(
    (pod) => !(pod.metadata.deletionTimestamp && isPodTerminal(pod)),
  );
  const onNode = Map.groupBy(existing.sort(byRank), (pod) => targetNode(pod) ?? "");

  const plan: Omit<DaemonSetPlan, "status"> = { create: [], delete: [], succeeded: [], failed: [] };
  const nodePods: NodePods[] = [];
  let misscheduled = 0;

  for (const node of nodes) {
    const name = node.metadata.name;
    const pods = onNode.get(name) ?? [];
    const fit = nodeShouldRunDaemonPod(set, node);
    if (fit.shouldRun || (fit.shouldContinueRunning && pods.length > 0)) {
      nodePods.push({ node: name, pods, shouldRun: fit.shouldRun });
    }
    if (!fit.shouldRun && pods.length > 0) misscheduled++;
    podsShouldBeOnNode(
      name,
      pods,
      fit,
      isSurging(set) ? (pod) => isCurrent(pod, view) : undefined,
      plan,
    );
  }

  // Delete pods that were never scheduled and whose node is gone, because nothing else would delete
  // them.
  const known = new Set<string | undefined>(nodes.map((n) => n.metadata.name));
  plan.delete.push(
    ...view.pods.filter(
      (p) => !p.spec?.nodeName && !p.metadata.deletionTimestamp && !known.has(targetNode(p)),
    ),
  );

  if (plan.create.length + plan.delete.length === 0) rollingUpdate(view, nodePods, plan);
  if (set.metadata.deletionTimestamp !== undefined) {
    Object.assign(plan, { create: [], delete: [], succeeded: [], failed: [] });
  }

  const expected = nodePods.filter(({ shouldRun }) => shouldRun);
  return { ...plan, status: computeStatus(view, expected, misscheduled) };
}

function podsShouldBeOnNode(
  node: string,
  pods: Stored<Pod>[],
  fit: { shouldRun: boolean; shouldContinueRunning: boolean },
  /** Distinguishes new pods from old ones. Only set for updates with maxSurge. */
  isNew: ((pod: Pod) => boolean) | undefined,
  plan: Omit<DaemonSetPlan, "status">,
): void {
  const alive = pods.filter((p) => !p.metadata.deletionTimestamp);
  // With maxSurge two pods can share a node, so the new one need not wait until a deleted one has
  // stopped.
  if (fit.shouldRun && (isNew ? alive : pods).length === 0) {
    plan.create.push(node);
  } else if (!fit.shouldContinueRunning) {
    plan.delete.push(...alive);
  } else {
    plan.succeeded.push(...alive.filter((p) => p.status?.phase === "Succeeded"));
    plan.failed.push(...alive.filter((p) => p.status?.phase === "Failed"));
    const running = alive.filter((p) => !isPodTerminal(p));
    // There should be one pod, or one new and one old pod with maxSurge. The first one stays.
    const groups = isNew ? [running.filter(isNew), running.filter((p) => !isNew(p))] : [running];
    for (const group of groups) plan.delete.push(...group.slice(1));
  }
}

const rolling = (set: DaemonSet) => set.spec?.updateStrategy?.rollingUpdate;
const isSurging = (set: DaemonSet): boolean =>
  isRolling(set) && scaledValue((rolling(set)?.maxSurge ?? 0) as string, 100, "up") > 0;
const isRolling = (set: DaemonSet): boolean =>
  (set.spec?.updateStrategy?.type ?? "RollingUpdate") === "RollingUpdate";

/** Replaces pods of an old template, within the limits of maxUnavailable or maxSurge. */
function rollingUpdate(
  view: DaemonSetView,
  nodePods: NodePods[],
  plan: Omit<DaemonSetPlan, "status">,
): void {
  const { set, nowMs } = view;
  if (!isRolling(set)) return;

  const available = (pod: Pod) => isPodAvailable(pod, set.spec?.minReadySeconds ?? 0, nowMs);
  const expected = nodePods.filter(({ shouldRun }) => shouldRun);
  const split = nodePods.map(({ pods, ...rest }): UpdatePair => {
    const alive = pods.filter((p) => !p.metadata.deletionTimestamp);
    // An old pod in a terminal phase is being replaced anyway.
    return {
      ...rest,
      fresh: alive.find((p) => isCurrent(p, view)),
      stale: alive.find((p) => !isCurrent(p, view) && !isPodTerminal(p)),
    };
  });

  if (isSurging(set)) {
    surge(
      split,
      available,
      scaledValue(rolling(set)?.maxSurge as string, expected.length, "up"),
      plan,
    );
    plan.delete.push(...withoutReplacement(split, available, expected.length));
    return;
  }

  const max = Math.max(
    1,
    scaledValue((rolling(set)?.maxUnavailable ?? 1) as string, expected.length, "up"),
  );
  let unavailable = 0;
  const candidates: Stored<Pod>[] = [];
  for (const { fresh, stale } of split) {
    if (stale && !fresh) {
      // Replacing an old pod that is not available anyway doesn't reduce availability.
      if (available(stale)) {
        candidates.push(stale);
      } else {
        unavailable++;
        plan.delete.push(stale);
      }
    } else if (!fresh || !available(fresh)) {
      unavailable++;
    }
  }

  plan.delete.push(...candidates.slice(0, Math.max(0, max - unavailable)));
}

/** Creates the new pod first, and deletes the old one when the new one is available. */
function surge(
  split: UpdatePair[],
  available: (pod: Pod) => boolean,
  max: number,
  plan: Omit<DaemonSetPlan, "status">,
): void {
  let surging = 0;
  const candidates: string[] = [];
  for (const { node, shouldRun, fresh, stale } of split) {
    if (!stale || (!fresh && !shouldRun)) continue;
    if (fresh && (available(fresh) || !isPodReady(stale))) {
      plan.delete.push(stale);
    } else if (fresh) {
      surging++;
    } else if (available(stale)) {
      candidates.push(node);
    } else {
      plan.create.push(node); // an old pod that is not available needs no surge budget
    }
  }
  plan.create.push(...candidates.slice(0, Math.max(0, max - surging)));
}

/**
 * Returns the old pods to delete from nodes that can get no new one. Those that are available only
 * go while more than the desired number are available.
 */
function withoutReplacement(
  split: UpdatePair[],
  available: (pod: Pod) => boolean,
  desired: number,
): Stored<Pod>[] {
  const serving = split
    .map(({ fresh, stale }) => stale ?? fresh)
    .filter((pod) => pod !== undefined)
    .filter(available);
  const last = split
    .filter(({ shouldRun, fresh }) => !fresh && !shouldRun)
    .map(({ stale }) => stale)
    .filter((pod) => pod !== undefined);
  return [
    ...last.filter((pod) => !available(pod)),
    ...last.filter(available).slice(0, Math.max(0, serving.length - desired)),
  ];
}

const isCurrent = (pod: Pod, { hash, alike }: DaemonSetView): boolean =>
  getHashLabel(pod) === hash || alike.has(getHashLabel(pod) ?? "");

function computeStatus(
  view: DaemonSetView,
  expected: { pods: Stored<Pod>[] }[],
  numberMisscheduled: number,
): NonNullable<DaemonSet["status"]> {
  const { set, nowMs } = view;
  const minReady = set.spec?.minReadySeconds ?? 0;
  // Only the first pod of a node counts. So a node whose old pod still serves, since the new one
  // isn't available yet, counts as ready but not as updated.
  const first = expected.map(({ pods }) => pods[0]).filter((pod) => pod !== undefined);
  const numberAvailable = first.filter((p) => isPodAvailable(p, minReady, nowMs)).length;
  return {
    currentNumberScheduled: first.length,
    numberMisscheduled,
    desiredNumberScheduled: expected.length,
    numberReady: first.filter(isPodReady).length,
    ...omitEmpty({
      observedGeneration: set.metadata.generation,
      updatedNumberScheduled: first.filter((p) => isCurrent(p, view)).length,
      numberAvailable,
      numberUnavailable: expected.length - numberAvailable,
      collisionCount: set.status?.collisionCount,
      conditions: set.status?.conditions,
    }),
  };
}
