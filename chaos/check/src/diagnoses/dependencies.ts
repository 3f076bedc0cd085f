// How pods cope when something that they call is gone or slow.
import type { Probe } from "@flotilla/api";
import type { Sample } from "@flotilla/chaos-runner";
import { listContainers } from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import { removesDependency } from "../model/scenario.ts";
import { defineDiagnosis, type Evidence, explainEach, type ObservedWorkload } from "./diagnosis.ts";
import {
  describeContainer,
  describeExit,
  findTarget,
  formatSeconds,
  hasResponse,
  isReadyAt,
  isTimeout,
  listCallers,
  listConnectionsTo,
  PROXY_SYNC_MS,
  selectOverlapping,
  TOLERANCE_MS,
  takeBurst,
} from "./evidence.ts";
import { NO_ACTION, patchContainer } from "./patches.ts";

/**
 * The numbers of timeouts that suggest and that show a flaw. With a small pool, only a few requests
 * get a connection on which they can hang.
 */
const MIN_TIMEOUTS = { suspected: 2, observed: 5 };
/** The number of requests that shows that a workload serves without a dependency. */
const MIN_SERVED = 10;
const MIN_LEAKED = 3;

/**
 * A caller that fails requests without trying a dependency that is ready has a flaw after this long.
 * After an outage, a retry's backoff may take a while.
 */
const MAX_PAUSE_MS = { afterOutage: 10_000, otherwise: 2000 };

/** Describes the scenario's outage in a clause, such as "api was down". */
function describeOutage({ scenario: { type, target } }: Evidence): string {
  if (type === "dns-outage") return "DNS was down";
  if (type === "dependency-slow") return `${target} was slow`;
  return type === "dependency-down" ? `${target} was down` : `a pod of ${target} was gone`;
}

/** Returns the workloads that a scenario leaves alone, but that may depend on what it hits. */
function listBystanders(evidence: Evidence): ObservedWorkload[] {
  const { scenario, workloads } = evidence;
  if (removesDependency(scenario)) return workloads.filter(({ id }) => id !== scenario.target);
  return scenario.target ? listCallers(evidence, scenario.target) : [];
}

const listLivenessKills = ({ startMs }: Evidence, pod: PodRecord) =>
  pod.livenessKills.filter(({ atMs }) => atMs >= startMs).map((kill) => ({ ...kill, pod }));

/** Returns the failures that the restart of a caller has added to those of the scenario itself. */
const selectAftermath = (evidence: Evidence, failures: readonly Sample[], restartMs: number) =>
  removesDependency(evidence.scenario)
    ? failures.filter(({ startMs }) => startMs > evidence.faultEndMs)
    : selectOverlapping(failures, { fromMs: restartMs, toMs: Infinity });

const findProbePort = (probe: Probe | undefined) =>
  (probe?.httpGet ?? probe?.grpc ?? probe?.tcpSocket)?.port;

export const livenessChecksDependency = defineDiagnosis({
  name: "liveness-checks-dependency",
  explain: (evidence, failures) =>
    explainEach(listBystanders(evidence), (workload) => {
      const kills = workload.pods.flatMap((pod) => listLivenessKills(evidence, pod));
      const [first] = kills.sort((a, b) => a.atMs - b.atMs);
      if (!first) return undefined;

      const container = listContainers(workload).find(({ name }) => name === first.container);
      const port = findProbePort(container?.livenessProbe) ?? container?.ports?.[0]?.containerPort;
      const livenessProbe = { ...NO_ACTION, tcpSocket: { port } };
      const canPatch = container && port !== undefined && !container.livenessProbe?.tcpSocket;
      const advice =
        "Let the liveness probe check only the process itself. A restart doesn't repair a dependency, and its backoff prolongs the outage.";
      const caveat = "A probe of the port doesn't notice a server that hangs";
      return {
        workload: workload.id,
        failures: selectAftermath(evidence, failures, first.atMs),
        text: `the kubelet restarted ${first.pod.name} because its liveness probe failed while ${describeOutage(evidence)}`,
        isObserved: true,
        ...(canPatch
          ? {
              hypotheses: [
                {
                  change: "a liveness probe of the port only",
                  advice,
                  caveat,
                  patches: [patchContainer(workload, container, { livenessProbe })],
                },
              ],
            }
          : { advice }),
      };
    }),
});

export const exitsWithoutDependency = defineDiagnosis({
  name: "exits-without-dependency",
  explain: (evidence, failures) =>
    explainEach(listBystanders(evidence), (workload) => {
      const pod = workload.pods.find(
        (each) =>
          !each.termination &&
          listLivenessKills(evidence, each).length === 0 &&
          each.exits.some(({ atMs }) => atMs >= evidence.startMs),
      );
      const first = pod?.exits.find(({ atMs }) => atMs >= evidence.startMs);
      const last = pod?.exits.at(-1);
      if (!pod || !first || !last) return undefined;

      return {
        workload: workload.id,
        failures: selectAftermath(evidence, failures, first.finishedMs),
        isObserved: true,
        text: `${describeContainer(workload, pod, last.container)} ${describeExit(last)} while ${describeOutage(evidence)}`,
        advice:
          "The code must keep running, fail the requests that it can't serve, and retry. Each exit doubles the kubelet's backoff, up to five minutes.",
      };
    }),
});

/**
 * Detects readiness probes that take a whole workload out of its Service because of a dependency,
 * although it had been serving requests without it.
 */
export const readinessChecksDependency = defineDiagnosis({
  name: "readiness-checks-dependency",
  explain(evidence, all) {
    const { scenario, startMs, faultEndMs, baseline, reached } = evidence;
    if (!removesDependency(scenario)) return [];

    return explainEach(listBystanders(evidence), (workload) => {
      const hasRestarted = workload.pods.some(({ exits }) => exits.some((e) => e.atMs >= startMs));
      const unreadyMs = Math.max(
        ...workload.pods.map(
          ({ readyPeriods }) => readyPeriods.findLast(({ fromMs }) => fromMs < startMs)?.toMs ?? 0,
        ),
      );
      if (!reached.includes(workload.id) || hasRestarted || unreadyMs > faultEndMs) {
        return undefined;
      }

      const fromMs = startMs + TOLERANCE_MS;
      const sent = (baseline.perSecond * (unreadyMs - fromMs)) / 1000;
      const before = evidence.failures.filter(
        (failure) => fromMs <= failure.startMs && failure.startMs < unreadyMs,
      );
      const failures = all.filter((failure) => failure.startMs >= unreadyMs);
      if (sent < MIN_SERVED || 2 * before.length > sent || failures.length === 0) return undefined;

      const advice =
        "Let the readiness probe check only the pod itself. All replicas share the dependency, so they leave the Service together.";
      const container = listContainers(workload).find((each) => each.readinessProbe?.httpGet);
      const tcpSocket = { port: findProbePort(container?.readinessProbe) };
      const hypothesis = container && {
        change: "a readiness probe of the port only",
        advice,
        caveat: "A probe of the port doesn't notice a server that listens before it works",
        patches: [
          patchContainer(workload, container, { readinessProbe: { ...NO_ACTION, tcpSocket } }),
        ],
      };
      return {
        workload: workload.id,
        failures,
        isObserved: true,
        text: `${workload.id} kept serving while ${describeOutage(evidence)}, until its readiness probe took all of its pods out of the Service after ${formatSeconds(unreadyMs - startMs)}`,
        ...(hypothesis ? { hypotheses: [hypothesis] } : { advice }),
      };
    });
  },
});

/**
 * Detects pools that have run dry: a pod has opened connection after connection during an outage
 * further downstream, still holds them, and opens no more although its requests fail.
 */
export const connectionLeak = defineDiagnosis({
  name: "connection-leak",
  explain(evidence, all) {
    const { workloads, startMs, faultEndMs, hasRecovered, scenario } = evidence;
    const failures = all.filter((failure) => failure.startMs > faultEndMs);
    if (hasRecovered || failures.length === 0) return [];

    const intact = workloads.filter(({ id }) => scenario.target && id !== scenario.target);
    return intact.flatMap((callee) =>
      explainEach(listCallers(evidence, callee.id), (caller) => {
        const connections = listConnectionsTo(evidence, callee);
        const [leak] = caller.pods.flatMap((pod) => {
          const own = connections.filter(({ client }) => client === pod);
          const opened = own.filter((each) => each.startMs >= startMs);
          const held = opened.filter(({ isAccepted, end }) => isAccepted && !end).length;
          const hasStopped = opened.every((each) => each.startMs <= faultEndMs);
          return hasStopped && held >= Math.max(MIN_LEAKED, own.length / 2) ? [{ pod, held }] : [];
        });
        if (!leak) return undefined;
        return {
          workload: caller.id,
          failures,
          text: `${leak.pod.name} opened ${leak.held} connections to ${callee.id} while ${describeOutage(evidence)}, closed none of them, and opened no more although requests kept failing`,
          advice: `The code must return its connections to ${callee.id} to their pool after errors too, for example by closing the response.`,
        };
      }),
    );
  },
});

export const noReconnection = defineDiagnosis({
  name: "no-reconnection",
  explain(evidence, failures) {
    const { workloads, startMs, endMs, hasRecovered } = evidence;
    // A workload that gets no requests because of its caller's leak makes no connections either.
    if (hasRecovered || connectionLeak.explain(evidence, evidence.failures).length > 0) return [];

    return workloads.flatMap((callee) => {
      const readyMs = Math.min(
        ...callee.pods
          .filter((pod) => isReadyAt(pod, endMs))
          .map(({ readyPeriods }) => readyPeriods.at(-1))
          .filter((period) => period !== undefined)
          .map(({ fromMs }) => fromMs),
      );
      if (readyMs === Infinity) return [];

      const connections = listConnectionsTo(evidence, callee);
      /**
       * Returns when a pod has lost its last connection, if it has made no attempt since. A pod that
       * started while the Service had no endpoints may never have had one.
       */
      const findLoss = (pod: PodRecord) => {
        const own = connections.filter(({ client }) => client === pod);
        const lostMs = own
          .map(({ end, isAccepted, startMs }) => (isAccepted ? (end?.atMs ?? Infinity) : startMs))
          .reduce((a, b) => Math.max(a, b), pod.createdMs);
        const isSilent = lostMs >= startMs && lostMs < (Math.max(readyMs, startMs) + endMs) / 2;
        const isRunning =
          !pod.termination && !pod.obstacle && pod.exits.every(({ atMs }) => atMs < startMs);
        const hadOne = own.some(({ isAccepted }) => isAccepted);
        return isSilent && isRunning && (hadOne || pod.createdMs < readyMs)
          ? { pod, lostMs, hadOne }
          : undefined;
      };

      return explainEach(listCallers(evidence, callee.id), (caller) => {
        const loss = caller.pods.map(findLoss).find((each) => each !== undefined);
        if (!loss) return undefined;
        return {
          workload: caller.id,
          failures: failures.filter(({ endMs }) => endMs >= loss.lostMs),
          text: `${loss.pod.name} ${loss.hadOne ? `lost its connection to ${callee.id}, and didn't open another` : `started before ${callee.id}, and never connected to it`} although ${callee.id} was ready for ${formatSeconds(endMs - Math.max(readyMs, loss.lostMs))}`,
          advice: `The code must connect to ${callee.id} again when a connection closes or can't be opened, and retry without end. Look for a limit of retries, and for sessions or pooled connections that aren't released after an error.`,
        };
      });
    });
  },
});

/**
 * Detects callers that leave a dependency alone for a while after a failure, and fail its requests
 * meanwhile: a long backoff, a circuit breaker, a cached failure of DNS, or a proxy that has marked
 * a Service's only address as down.
 */
export const slowReconnection = defineDiagnosis({
  name: "slow-reconnection",
  explain(evidence, all) {
    const { scenario, startMs, endMs, faultEndMs, hasRecovered } = evidence;
    const isOutage = removesDependency(scenario) || scenario.type === "cold-start";
    const limitMs = isOutage ? MAX_PAUSE_MS.afterOutage : MAX_PAUSE_MS.otherwise;
    const callees = evidence.workloads.filter(({ id }) => id === (scenario.target ?? id));

    return (hasRecovered ? callees : []).flatMap((callee) => {
      const isAvailable = ({ startMs: atMs }: Sample) =>
        atMs >= (isOutage ? faultEndMs : startMs) &&
        callee.pods.some((pod) => isReadyAt(pod, atMs) && isReadyAt(pod, atMs - TOLERANCE_MS));
      const errors = all.filter(
        (each) => isAvailable(each) && (hasResponse(each) || isTimeout(each)),
      );
      const connections = listConnectionsTo(evidence, callee);

      return explainEach(listCallers(evidence, callee.id), (caller) => {
        const pauses = caller.pods.flatMap((pod) => {
          const times = connections.filter(({ client }) => client === pod).map((c) => c.startMs);
          return [startMs, ...times].map((fromMs, i) => {
            const toMs = times[i] ?? endMs;
            const isLong = toMs - fromMs > limitMs;
            const during = isLong
              ? errors.filter((e) => fromMs < e.startMs && e.startMs < toMs)
              : [];
            const burst = takeBurst(during.filter((e) => isReadyAt(pod, e.startMs)));
            const durationMs = (burst.at(-1)?.startMs ?? 0) - (burst[0]?.startMs ?? 0);
            // The failures must end because the pod tries again.
            const isEnded = toMs - (burst.at(-1)?.startMs ?? 0) <= PROXY_SYNC_MS;
            return { pod, burst, durationMs: isEnded ? durationMs : 0 };
          });
        });
        const long = pauses.filter(({ durationMs }) => durationMs > limitMs);
        const [first] = long;
        if (!first) return undefined;
        return {
          workload: caller.id,
          failures: [...new Set(long.flatMap(({ burst }) => burst))],
          text: `${first.pod.name} made no new connection to ${callee.id} for ${formatSeconds(first.durationMs)} although ${callee.id} had a ready pod, and requests failed until it did`,
          advice: `${caller.id} must try ${callee.id} again sooner. Look for a long backoff, a circuit breaker, a cache of failed DNS lookups, or passive health checks, which mark a Service's only address as down because of one pod.`,
        };
      });
    });
  },
});

export const noClientTimeout = defineDiagnosis({
  name: "no-client-timeout",
  explain(evidence, failures) {
    const { scenario, reached, requestTimeoutMs } = evidence;
    const target = findTarget(evidence);
    // If requests still hang once the dependency is back for good, the caller has another flaw.
    const timeouts = failures.filter(
      (each) => isTimeout(each) && (evidence.hasRecovered || each.startMs <= evidence.faultEndMs),
    );
    if (!target || !removesDependency(scenario) || timeouts.length < MIN_TIMEOUTS.suspected) {
      return [];
    }

    const callers = listCallers(evidence, target.id).filter(({ id }) => reached.includes(id));
    const names = callers.map(({ id }) => id).join(" or ");
    const limit = formatSeconds(requestTimeoutMs);
    return callers.slice(0, 1).map(({ id }) => ({
      workload: id,
      failures: timeouts,
      isObserved: callers.length === 1 && timeouts.length >= MIN_TIMEOUTS.observed,
      text: `${names} kept them waiting for more than ${limit} while ${describeOutage(evidence)}`,
      advice: `The code must give its calls to ${target.id} a timeout of less than ${limit}, retries and queues included, and respond when a call fails. If your users wait longer, raise limits.timeout.`,
    }));
  },
});

/**
 * Attributes failures to the dependency's outage itself. It only gets those that no flaw explains.
 */
export const dependencyUnavailable = defineDiagnosis({
  name: "dependency-unavailable",
  isUnavoidable: true,
  explain(evidence, all) {
    const { scenario, faultEndMs, hasRecovered } = evidence;
    const isColdStart = scenario.type === "cold-start";
    if (!isColdStart && !removesDependency(scenario)) return [];

    const failures = all.filter(
      ({ startMs, endMs }) => endMs >= evidence.startMs && (hasRecovered || startMs <= faultEndMs),
    );
    if (failures.length === 0) return [];

    const lastMs = failures.reduce((last, { startMs }) => Math.max(last, startMs), 0);
    const recovery = `, and for ${formatSeconds(lastMs - faultEndMs)} afterward`;
    const when = isColdStart ? "when all pods were deleted" : `while ${describeOutage(evidence)}`;
    return [
      {
        failures,
        text: `they failed ${when}${hasRecovered && lastMs > faultEndMs ? recovery : ""}`,
      },
    ];
  },
});
