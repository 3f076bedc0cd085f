import {
  findCondition,
  isPodTerminal,
  isPodTerminating,
  isSidecar,
  type Job,
  type Pod,
  type Stored,
} from "@flotilla/api";

/** Prevents the deletion of a finished pod until its Job has counted it. */
export const TRACKING_FINALIZER = "batch.kubernetes.io/job-tracking";
export const COMPLETION_INDEX = "batch.kubernetes.io/job-completion-index";
export const FAILURES = "batch.kubernetes.io/job-index-failure-count";
export const IGNORED_FAILURES = "batch.kubernetes.io/job-index-ignored-failure-count";
const MAX_INT32 = 2 ** 31 - 1;

export const isTracked = (pod: Pod): boolean =>
  pod.metadata.finalizers?.includes(TRACKING_FINALIZER) ?? false;
export const isIndexed = (job: Job): boolean => job.spec?.completionMode === "Indexed";

/**
 * Returns whether terminating pods are replaced only once they are terminal. Users can request
 * this, and a failure policy implies it, because it needs the exit codes.
 */
export const replacesOnlyFailed = ({ spec }: Job): boolean =>
  spec?.podReplacementPolicy === "Failed" || spec?.podFailurePolicy !== undefined;

export const isTerminatingActive = (pod: Pod): boolean =>
  isPodTerminating(pod) && !isPodTerminal(pod);

/**
 * Returns whether a pod counts as failed. A deleted pod may vanish without reaching the phase
 * Failed, so normally its deletion already counts.
 */
export function isFailed(pod: Pod, job: Job): boolean {
  return pod.status?.phase === "Failed" || (isTerminatingActive(pod) && !replacesOnlyFailed(job));
}

/** Returns the pod's index in an indexed Job, or undefined if it has none below `completions`. */
export function completionIndex(pod: Pod, job: Job): number | undefined {
  const text = pod.metadata.annotations?.[COMPLETION_INDEX] ?? "";
  return /^\d+$/.test(text) && Number(text) < (job.spec?.completions ?? 0)
    ? Number(text)
    : undefined;
}

/**
 * Returns a failure count that a pod inherited from earlier pods with the same index, or 0 if the
 * annotation is invalid.
 */
export function inheritedCount(
  pod: Pod,
  annotation: typeof FAILURES | typeof IGNORED_FAILURES,
): number {
  const text = pod.metadata.annotations?.[annotation] ?? "";
  return /^\d+$/.test(text) && Number(text) <= MAX_INT32 ? Number(text) : 0;
}

/**
 * Returns a pod's finish time: when its last container terminated, or else when it became unready,
 * or else when it was deleted.
 */
export function finishedAtMs(pod: Stored<Pod>): number {
  const ready = findCondition(pod.status?.conditions, "Ready");
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, creationTimestamp } = pod.metadata;
  const notReadySince = ready?.status === "False" ? ready.lastTransitionTime : undefined;
  const deletedMs = deletionTimestamp
    ? Date.parse(deletionTimestamp) - Number(deletionGracePeriodSeconds) * 1000
    : undefined;
  return (
    containersFinishedAtMs(pod) ??
    (notReadySince ? Date.parse(notReadySince) : undefined) ??
    deletedMs ??
    Date.parse(creationTimestamp)
  );
}

function containersFinishedAtMs({ spec, status }: Pod): number | undefined {
  const sidecars = new Set((spec?.initContainers ?? []).filter(isSidecar).map(({ name }) => name));
  const longRunning = [
    ...(status?.containerStatuses ?? []),
    ...(status?.initContainerStatuses ?? []).filter(({ name }) => sidecars.has(name)),
  ];
  const finishTimes = longRunning.map(({ state }) => state?.terminated?.finishedAt);
  return finishTimes.length === 0 || !finishTimes.every((time): time is string => Boolean(time))
    ? undefined
    : Math.max(...finishTimes.map((time) => Date.parse(time)));
}
