// How pods cope when something that they call is gone or slow.
import type { Probe } from "@flotilla/api";
import type { Sample } from "@flotilla/chaos-runner";
import { findBackends, listContainers } from "../model/application.ts";
import type { ContainerExit, PodRecord } from "../model/records.ts";
import { removesDependency } from "../model/scenario.ts";
import {
  defineDiagnosis,
  type Evidence,
  type Explanation,
  explainEach,
  type ObservedWorkload,
} from "./diagnosis.ts";
import {
  describeContainer,
  describeExit,
  describeOutage,
  findTarget,
  formatSeconds,
  isTerminatingAt,
  isTimeout,
  listCallers,
  listConnectionsTo,
  PROXY_SYNC_MS,
  selectOverlapping,
  TOLERANCE_MS,
} from "./evidence.ts";
import { NO_ACTION, patchContainer } from "./patches.ts";

/** With a small pool, only a few requests get a connection on which they can hang. */
const MIN_TIMEOUTS = 2;
/** The number of requests that shows that a workload serves without a dependency. */
const MIN_SERVED = 10;

/** Returns the workloads that a scenario leaves alone, but that may depend on what it hits. */
function listBystanders(evidence: Evidence): ObservedWorkload[] {
  const { scenario, workloads } = evidence;
  if (removesDependency(scenario)) return workloads.filter(({ id }) => id !== scenario.target);
  return scenario.target ? listCallers(evidence, scenario.target) : [];
}

const listLivenessKills = ({ startMs }: Evidence, pod: PodRecord) =>
  pod.livenessKills.filter(({ atMs }) => atMs >= startMs).map((kill) => ({ ...kill, pod }));

/** Returns the failures that the restart of a caller has added to those of the scenario itself. */
function selectAftermath(
  { scenario, reached, faultEndMs }: Evidence,
  { id }: ObservedWorkload,
  failures: readonly Sample[],
  restartMs: number,
): Sample[] {
  if (!reached.includes(id)) return [];
  return removesDependency(scenario)
    ? failures.filter(({ startMs }) => startMs > faultEndMs)
    : selectOverlapping(failures, { fromMs: restartMs, toMs: Infinity });
}

/**
 * Returns whether an exit may be due to the scenario. If only one pod of a dependency went away, the
 * container must have failed just after it had lost a connection to that pod.
 */
function mayBeCaused(evidence: Evidence, pod: PodRecord, exit: ContainerExit): boolean {
  if (exit.atMs < evidence.startMs) return false;
  const target = findTarget(evidence);
  if (removesDependency(evidence.scenario) || !target) return true;

  return listConnectionsTo(evidence, target).some(({ client, server, startMs, end }) => {
    const lostMs = end?.atMs ?? startMs;
    const isJustBefore = exit.finishedMs - PROXY_SYNC_MS <= lostMs && lostMs <= exit.atMs;
    const hasCrashed = server.exits.some(({ atMs }) => Math.abs(atMs - lostMs) <= PROXY_SYNC_MS);
    const isGone = hasCrashed || isTerminatingAt(server, lostMs);
    return client === pod && exit.exitCode !== 0 && isJustBefore && isGone;
  });
}

const findProbePort = (probe: Probe | undefined) =>
  (probe?.httpGet ?? probe?.grpc ?? probe?.tcpSocket)?.port;

/** Explains the restarts of a dependency's callers by their liveness probes, of one kind of failure. */
function explainLivenessKills(
  evidence: Evidence,
  failures: readonly Sample[],
  { isBlocked, advice }: { isBlocked: boolean; advice: string },
): Explanation[] {
  return explainEach(listBystanders(evidence), (workload) => {
    const kills = workload.pods.flatMap((pod) => listLivenessKills(evidence, pod));
    const [first] = kills.sort((a, b) => a.atMs - b.atMs);
    if (!first) return undefined;
    // A server that a slow dependency has filled either queues its probes, or rejects them at once.
    const { hasLivenessTimedOut: hasTimedOut } = first.pod;
    if ((hasTimedOut || evidence.scenario.type === "dependency-slow") !== isBlocked) {
      return undefined;
    }

    const container = listContainers(workload).find(({ name }) => name === first.container);
    const port = findProbePort(container?.livenessProbe) ?? container?.ports?.[0]?.containerPort;
    const livenessProbe = { ...NO_ACTION, tcpSocket: { port } };
    const canPatch = container && port !== undefined && !container.livenessProbe?.tcpSocket;
    const hypothesis = canPatch && {
      change: "a liveness probe of the port only",
      advice,
      caveat: "A probe of the port doesn't notice a server that hangs",
      patches: [patchContainer(workload, container, { livenessProbe })],
    };
    return {
      workload: workload.id,
      failures: selectAftermath(evidence, workload, failures, first.atMs),
      text: `the kubelet restarted ${first.pod.name} because its liveness probe ${hasTimedOut ? "timed out" : "failed"} while ${describeOutage(evidence)}`,
      isObserved: true,
      ...(hypothesis ? { hypotheses: [hypothesis] } : { advice }),
    };
  });
}

export const livenessChecksDependency = defineDiagnosis({
  name: "liveness-checks-dependency",
  explain: (evidence, failures) =>
    explainLivenessKills(evidence, failures, {
      isBlocked: false,
      advice:
        "Let the liveness probe check only the process itself. A restart doesn't repair a dependency, and its backoff prolongs the outage.",
    }),
});

/** Nothing outside a pod shows whether such a probe calls the dependency itself. */
export const livenessProbeBlocked = defineDiagnosis({
  name: "liveness-probe-blocked",
  explain: (evidence, failures) =>
    explainLivenessKills(evidence, failures, {
      isBlocked: true,
      advice:
        "The liveness probe either calls the dependency, or needs threads, connections or an event loop that such calls occupy. Let it need neither, because a restart doesn't repair a dependency.",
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
          each.exits.some((exit) => mayBeCaused(evidence, each, exit)),
      );
      const first = pod?.exits.find(({ atMs }) => atMs >= evidence.startMs);
      const last = pod?.exits.at(-1);
      if (!pod || !first || !last) return undefined;

      // Many consumers of a queue are designed to exit, and to leave the retry to the kubelet.
      const isHarmless = evidence.hasRecovered && !evidence.reached.includes(workload.id);
      return {
        workload: workload.id,
        failures: selectAftermath(evidence, workload, failures, first.finishedMs),
        isObserved: true,
        harmless: isHarmless
          ? `No request depended on ${workload.id}, and it came back in time.`
          : undefined,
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
    const { scenario, startMs, faultEndMs, baseline, reached, load } = evidence;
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
      // Requests to other entry points succeed anyway. At least one kind reaches this workload.
      const own = load.filter(({ backend }) => findBackends([workload], backend).length > 0);
      const perSecond = (baseline.perSecond * Math.max(1, own.length)) / Math.max(1, load.length);
      const sent = (perSecond * (unreadyMs - fromMs)) / 1000;
      const before = evidence.failures.filter(
        (failure) => fromMs <= failure.startMs && failure.startMs < unreadyMs,
      );
      const failures = all.filter((failure) => failure.startMs >= unreadyMs);
      const hasServed = sent - before.length >= Math.max(MIN_SERVED, sent / 4);
      if (!hasServed || failures.length === 0) return undefined;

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

/** Only the waiting is observed. A call without a timeout is its most common cause, but not the only one. */
export const noClientTimeout = defineDiagnosis({
  name: "no-client-timeout",
  explain(evidence, failures) {
    const { scenario, reached, requestTimeoutMs } = evidence;
    const target = findTarget(evidence);
    // If requests still hang once the dependency is back for good, the caller has another flaw.
    const timeouts = failures.filter(
      (each) => isTimeout(each) && (evidence.hasRecovered || each.startMs <= evidence.faultEndMs),
    );
    if (!target || !removesDependency(scenario) || timeouts.length < MIN_TIMEOUTS) {
      return [];
    }

    const callers = listCallers(evidence, target.id).filter(({ id }) => reached.includes(id));
    const names = callers.map(({ id }) => id).join(" or ");
    const limit = formatSeconds(requestTimeoutMs);
    return callers.slice(0, 1).map(({ id }) => ({
      workload: id,
      failures: timeouts,
      text: `${names} kept them waiting for more than ${limit} while ${describeOutage(evidence)}`,
      advice: `Give the calls to ${target.id} a timeout of less than ${limit}, retries included. If they have one, look for requests that queue behind blocked threads or a blocked event loop, and for errors that get no response. If your users wait longer, raise limits.timeout.`,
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
