import { findCondition, isPodReady, isSidecar, type Pod } from "@flotilla/api";

const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
const PHASE_ORDER: Record<string, number> = { Pending: 0, Unknown: 1, Running: 2 };

/**
 * Returns the `count` pods to delete first (upstream's ActivePodsWithRanks): those that are the
 * least ready, then those on nodes with many related pods, then the youngest.
 * @param related all pods of the same Deployment
 */
export function pickForDeletion<P extends Pod>(
  pods: P[],
  related: Pod[],
  count: number,
  nowMs: number,
): P[] {
  const perNode = new Map<string, number>();
  for (const pod of related) {
    const node = pod.spec?.nodeName;
    if (node) perNode.set(node, (perNode.get(node) ?? 0) + 1);
  }
  const rank = (pod: Pod) => perNode.get(pod.spec?.nodeName ?? "") ?? 0;
  return [...pods].sort((a, b) => compare(a, b, rank, nowMs)).slice(0, count);
}

/**
 * Returns the `count` pods that a Job deletes first: those that are the least ready, then the
 * youngest, which have done the least work. Deletion costs don't count, and ages are compared
 * exactly.
 */
export function pickYoungest<P extends Pod>(pods: P[], count: number): P[] {
  const order = (a: Pod, b: Pod) =>
    byReadiness(a, b) ||
    laterFirst(readySince(a), readySince(b)) ||
    byRestarts(a, b) ||
    laterFirst(createdAt(a), createdAt(b));
  return pods.toSorted(order).slice(0, count);
}

function compare(a: Pod, b: Pod, rank: (pod: Pod) => number, nowMs: number): number {
  return (
    byReadiness(a, b) ||
    cost(a) - cost(b) ||
    rank(b) - rank(a) ||
    bucket(readySince(a), nowMs) - bucket(readySince(b), nowMs) ||
    byRestarts(a, b) ||
    bucket(createdAt(a), nowMs) - bucket(createdAt(b), nowMs) ||
    (a.metadata.uid ?? "").localeCompare(b.metadata.uid ?? "")
  );
}

const byReadiness = (a: Pod, b: Pod): number =>
  Number(Boolean(a.spec?.nodeName)) - Number(Boolean(b.spec?.nodeName)) ||
  phase(a) - phase(b) ||
  Number(isPodReady(a)) - Number(isPodReady(b));
const byRestarts = (a: Pod, b: Pod): number =>
  restarts(b) - restarts(a) || sidecarRestarts(b) - sidecarRestarts(a);
/** Compares times, latest first. An unknown time (NaN) counts as the latest. */
const laterFirst = (aMs: number, bMs: number): number =>
  bMs - aMs || Number(Number.isNaN(bMs)) - Number(Number.isNaN(aMs));

const createdAt = (pod: Pod): number => Date.parse(pod.metadata.creationTimestamp ?? "");
const phase = (pod: Pod): number => PHASE_ORDER[pod.status?.phase ?? "Pending"] ?? 1;
const cost = (pod: Pod): number =>
  Number.parseInt(pod.metadata.annotations?.[DELETION_COST] ?? "0", 10) || 0;
const restarts = (pod: Pod): number =>
  Math.max(0, ...(pod.status?.containerStatuses ?? []).map((c) => c.restartCount ?? 0));

function sidecarRestarts({ spec, status }: Pod): number {
  const names = (spec?.initContainers ?? []).filter(isSidecar).map(({ name }) => name);
  const sidecars = (status?.initContainerStatuses ?? []).filter(({ name }) => names.includes(name));
  return Math.max(0, ...sidecars.map((c) => c.restartCount ?? 0));
}

function readySince(pod: Pod): number {
  const ready = findCondition(pod.status?.conditions, "Ready");
  return ready?.status === "True"
    ? Date.parse((ready.lastTransitionTime as string | undefined) ?? "")
    : Number.NaN;
}

/**
 * Returns the binary logarithm of an age in seconds, rounded down. Pods with the same result count
 * as equally old, which spreads the deletions (KEP-2185).
 */
function bucket(sinceMs: number, nowMs: number): number {
  if (Number.isNaN(sinceMs)) return -1;
  return Math.floor(Math.log2(Math.max(1, (nowMs - sinceMs) / 1000)));
}
