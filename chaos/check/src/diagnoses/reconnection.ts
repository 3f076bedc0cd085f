// How pods find their way back to a dependency that works again.
import { median, type Sample } from "@flotilla/chaos-runner";
import type { ConnectionRecord, PodRecord } from "../model/records.ts";
import { removesDependency } from "../model/scenario.ts";
import { defineDiagnosis, type Evidence, explainEach, type ObservedWorkload } from "./diagnosis.ts";
import {
  describeOutage,
  formatSeconds,
  getLatePeriod,
  getShutdown,
  isReadyAt,
  listCallers,
  listConnectionsTo,
  PROXY_SYNC_MS,
  quoteError,
  selectOverlapping,
  TOLERANCE_MS,
  takeBurst,
} from "./evidence.ts";
import { explainsStuckPods, listStuckPods } from "./restarts.ts";

/** A pool that grows by fewer connections than this may only be meeting its load. */
const MIN_LEAKED = 5;
/**
 * A caller that fails requests without trying a dependency that is ready has a flaw after this long.
 * After an outage, a retry's backoff may take a while.
 */
const MAX_PAUSE_MS = { afterOutage: 10_000, otherwise: 2000 };

/** Returns whether a pod's containers have run throughout a scenario, or since they first started. */
const hasKeptRunning = ({ termination, obstacle, exits }: PodRecord, { startMs }: Evidence) =>
  !termination && !obstacle && exits.every(({ atMs }) => atMs < startMs);

/** Returns how many of a pod's connections have leaked, or 0 if it may still be using them. */
function countLeaked(own: readonly ConnectionRecord[], evidence: Evidence): number {
  const { startMs, faultEndMs, failures, baseline } = evidence;
  const opened = own.filter((each) => each.startMs >= startMs);
  const lastMs = opened.at(-1)?.startMs ?? Infinity;
  const meanwhile = failures.filter((failure) => failure.startMs < lastMs);
  if (lastMs > faultEndMs || meanwhile.length === 0) return 0;

  // By Little's law, slow failures need more connections at once. A sound pool grows by that many.
  const durationMs = median(meanwhile.map((failure) => failure.endMs - failure.startMs));
  const needed = (baseline.perSecond * durationMs) / 1000;
  const held = opened.filter(({ isAccepted, end }) => isAccepted && !end).length;
  return held >= Math.max(MIN_LEAKED, 2 * needed, own.length / 2) ? held : 0;
}

/**
 * Detects pools that have run dry: a pod has opened connection after connection during a slowdown or
 * an outage further downstream, still holds them, and opens no more although its requests fail.
 */
export const connectionLeak = defineDiagnosis({
  name: "connection-leak",
  explain(evidence, all) {
    const { workloads, faultEndMs, hasRecovered, scenario } = evidence;
    const failures = all.filter(({ startMs }) => startMs > faultEndMs);
    if (hasRecovered || failures.length === 0) return [];

    // The connections to a slow dependency stay open, whereas those to a stopped one are closed.
    const intact = workloads.filter(
      ({ id }) =>
        scenario.type === "dependency-slow" || (scenario.target && id !== scenario.target),
    );
    return intact.flatMap((callee) => {
      const byClient = Map.groupBy(listConnectionsTo(evidence, callee), ({ client }) => client);
      return explainEach(listCallers(evidence, callee.id), (caller) => {
        const leak = caller.pods
          .map((pod) => ({ pod, count: countLeaked(byClient.get(pod) ?? [], evidence) }))
          .find(({ count }) => count > 0);
        if (!leak) return undefined;
        return {
          workload: caller.id,
          failures,
          text: `${leak.pod.name} opened ${leak.count} connections to ${callee.id} while ${describeOutage(evidence)}, closed none of them, and opened no more although requests kept failing`,
          advice: `The code must return its connections to ${callee.id} to their pool after errors too, for example by closing the response. If it does, ${callee.id} hasn't recovered.`,
        };
      });
    });
  },
});

/** Returns since when a workload has had a ready pod without interruption, or Infinity. */
const getReadySinceMs = ({ pods }: ObservedWorkload, { endMs }: Evidence): number =>
  Math.min(
    ...pods
      .filter((pod) => isReadyAt(pod, endMs))
      .map(({ readyPeriods }) => readyPeriods.at(-1)?.fromMs ?? Infinity),
  );

export const noReconnection = defineDiagnosis({
  name: "no-reconnection",
  explain(evidence, failures) {
    const { workloads, startMs, endMs, hasRecovered } = evidence;
    // A workload that gets no requests because of its caller's leak makes no connections either.
    if (hasRecovered || connectionLeak.explain(evidence, evidence.failures).length > 0) return [];

    return workloads.flatMap((callee) => {
      const readyMs = getReadySinceMs(callee, evidence);
      if (readyMs === Infinity) return [];
      const byClient = Map.groupBy(listConnectionsTo(evidence, callee), ({ client }) => client);

      /** Returns when a pod has lost its last connection, if it has made no attempt since. */
      const findLoss = (pod: PodRecord) => {
        const own = byClient.get(pod) ?? [];
        const lostMs = own
          .map(({ end, isAccepted, startMs }) => (isAccepted ? (end?.atMs ?? Infinity) : startMs))
          .reduce((a, b) => Math.max(a, b), pod.createdMs);
        const isSilent = lostMs >= startMs && lostMs < (Math.max(readyMs, startMs) + endMs) / 2;
        const hadOne = own.some(({ isAccepted }) => isAccepted);
        return isSilent && hasKeptRunning(pod, evidence) ? [{ pod, lostMs, hadOne }] : [];
      };

      return explainEach(listCallers(evidence, callee.id), (caller) => {
        // A new pod may only connect on demand, and get no requests because another one is stuck.
        const isOtherStuck = workloads.some(
          (other) => other !== caller && listStuckPods(evidence, other).length > 0,
        );
        const loss = caller.pods
          .flatMap(findLoss)
          .find(({ pod, hadOne }) => hadOne || (pod.createdMs < readyMs && !isOtherStuck));
        if (!loss) return undefined;

        const what = loss.hadOne
          ? `lost its connection to ${callee.id}, and didn't open another`
          : `started before ${callee.id}, and never connected to it`;
        return {
          workload: caller.id,
          failures: failures.filter(({ endMs }) => endMs >= loss.lostMs),
          text: `${loss.pod.name} ${what} although ${callee.id} was ready for ${formatSeconds(endMs - Math.max(readyMs, loss.lostMs))}${quoteError(evidence, [loss.pod], getLatePeriod(evidence))}`,
          advice: `The code must connect to ${callee.id} again when a connection closes or can't be opened, and retry without end. Look for a limit of retries, and for sessions or pooled connections that aren't released after an error.`,
        };
      });
    });
  },
});

/**
 * Detects callers that keep failing although their dependency is back, and they are connected to it.
 * Their state no longer fits the dependency's, which only their log may show.
 */
export const noRecovery = defineDiagnosis({
  name: "no-recovery",
  explain(evidence, all) {
    const { workloads, scenario, reached, faultEndMs, endMs, hasRecovered } = evidence;
    const late = getLatePeriod(evidence);
    if (hasRecovered || selectOverlapping(all, late).length === 0) return [];
    if (explainsStuckPods(evidence)) return [];

    const hit = workloads.filter(({ id }) => id === (scenario.target ?? id));
    const explanations = hit.flatMap((callee) => {
      const readyMs = Math.max(faultEndMs, getReadySinceMs(callee, evidence));
      if (readyMs > late.fromMs) return [];
      const usable = listConnectionsTo(evidence, callee).filter(
        ({ isAccepted, end }) => isAccepted && (end?.atMs ?? Infinity) > late.fromMs,
      );
      const callers = listCallers(evidence, callee.id).filter(({ id }) => reached.includes(id));

      return explainEach(callers, (caller) => {
        const pods = caller.pods.filter((pod) => usable.some(({ client }) => client === pod));
        if (pods.length === 0) return undefined;
        return {
          workload: caller.id,
          failures: all.filter(({ startMs }) => startMs > faultEndMs),
          text: `${caller.id} kept failing${quoteError(evidence, pods, late)}, although it had connections to ${callee.id}, which was ready for ${formatSeconds(endMs - readyMs)}`,
          advice: `After an error, ${caller.id} must set up again what ${callee.id} may have forgotten, such as prepared statements, scripts, subscriptions, tokens or data. It must not keep the error, or the locks and pooled connections of failed requests.`,
        };
      });
    });
    // With several candidates, nothing shows which of them is to blame.
    return explanations.length === 1 ? explanations : [];
  },
});

/** Returns the failures that began while a callee was able to serve, and nothing else explains. */
function selectNeedless(evidence: Evidence, callee: ObservedWorkload, all: readonly Sample[]) {
  const { scenario, workloads, startMs, faultEndMs } = evidence;
  let sinceMs = removesDependency(scenario) ? faultEndMs : startMs;
  if (scenario.type === "cold-start") {
    sinceMs = Math.max(...workloads.map((workload) => getReadySinceMs(workload, evidence)));
  }

  const inShutdown = new Set(
    callee.pods.flatMap((pod) => selectOverlapping(all, getShutdown(callee, pod))),
  );
  const canServe = (atMs: number) =>
    callee.pods.some((pod) => isReadyAt(pod, atMs) && isReadyAt(pod, atMs - TOLERANCE_MS));
  return all.filter(
    (failure) =>
      failure.startMs >= sinceMs && canServe(failure.startMs) && !inShutdown.has(failure),
  );
}

/** Returns the bursts of failures that lasted longer than `limitMs`, and ended with a new connection. */
function listPauses(
  own: readonly ConnectionRecord[],
  failures: readonly Sample[],
  limitMs: number,
): { burst: Sample[]; durationMs: number }[] {
  return own.flatMap(({ startMs: toMs }, i) => {
    const fromMs = own[i - 1]?.startMs ?? -Infinity;
    if (toMs - fromMs <= limitMs) return [];

    const burst = takeBurst(failures.filter(({ startMs }) => fromMs < startMs && startMs < toMs));
    const lastMs = burst.at(-1)?.startMs ?? -Infinity;
    const durationMs = lastMs - (burst[0]?.startMs ?? 0);
    return durationMs > limitMs && toMs - lastMs <= PROXY_SYNC_MS ? [{ burst, durationMs }] : [];
  });
}

/**
 * Detects callers that leave a dependency alone for a while after a failure, and fail its requests
 * meanwhile: a long backoff, a circuit breaker, a cached failure of DNS, or a proxy that has marked
 * a Service's only address as down.
 */
export const slowReconnection = defineDiagnosis({
  name: "slow-reconnection",
  explain(evidence, all) {
    const { scenario, workloads, hasRecovered } = evidence;
    const isColdStart = scenario.type === "cold-start";
    const isOutage = removesDependency(scenario) || isColdStart;
    const limitMs = isOutage ? MAX_PAUSE_MS.afterOutage : MAX_PAUSE_MS.otherwise;
    const hitsAll = isColdStart || scenario.type === "dns-outage";
    const callees = workloads.filter(({ id }) => hitsAll || id === scenario.target);

    return (hasRecovered ? callees : []).flatMap((callee) => {
      const failures = selectNeedless(evidence, callee, all);
      const byClient = Map.groupBy(listConnectionsTo(evidence, callee), ({ client }) => client);

      return explainEach(listCallers(evidence, callee.id), (caller) => {
        const pauses = caller.pods
          .filter((pod) => hasKeptRunning(pod, evidence))
          .flatMap((pod) =>
            listPauses(byClient.get(pod) ?? [], failures, limitMs).map((each) => ({
              ...each,
              pod,
            })),
          );
        const [first] = pauses;
        if (!first) return undefined;
        return {
          workload: caller.id,
          failures: [...new Set(pauses.flatMap(({ burst }) => burst))],
          text: `${first.pod.name} made no new connection to ${callee.id} for ${formatSeconds(first.durationMs)} although ${callee.id} had a ready pod, and requests failed until it did`,
          advice: `${caller.id} must try ${callee.id} again sooner. Look for a long backoff, a circuit breaker, a cache of failed DNS lookups, or passive health checks, which mark a Service's only address as down because of one pod.`,
        };
      });
    });
  },
});
