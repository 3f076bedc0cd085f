// What goes wrong when a pod is deleted. Two things then begin at the same time:
//
//   kubelet      |-- preStop --| SIGTERM ............. SIGKILL, when the grace period ends
//   kube-proxy   |-- up to a second --| sends no new connections; open ones stay
//
// See https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#pod-termination.
import type { Container } from "@flotilla/api";
import type { Sample } from "@flotilla/chaos-runner";
import { findContainer, listContainers } from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import { isGraceful } from "../model/scenario.ts";
import {
  defineDiagnosis,
  type Evidence,
  type Explanation,
  explainEach,
  type ObservedWorkload,
} from "./diagnosis.ts";
import {
  formatSeconds,
  isTerminatingAt,
  listConnectionsTo,
  listFailures,
  type Match,
  matchAttempts,
  matchClosures,
  selectWorstPod,
  TOLERANCE_MS,
} from "./evidence.ts";
import { patchPods } from "./patches.ts";

const PRE_STOP_SECONDS = 5;
const DEFAULT_GRACE_SECONDS = 30;
const KILLED = 137;
/** A pod's status has its times in whole seconds. */
const STATUS_RESOLUTION_MS = 1000;
/** A request that is older than this when its connection closes had reached the server. */
const IN_PROGRESS_MS = 50;
/**
 * The longest time that a request may take to reach a closing connection, on a host that stalls.
 */
const MAX_RACE_MS = 250;
const MAX_RACES_PER_POD = 2;

const getGraceSeconds = ({ object }: ObservedWorkload): number =>
  Number(object.spec.template.spec?.terminationGracePeriodSeconds ?? DEFAULT_GRACE_SECONDS);

/** Returns how long a preStop hook sleeps, or 0 if that is unknown. */
function getPreStopSeconds(container: Container | undefined): number {
  const { sleep, exec } = container?.lifecycle?.preStop ?? {};
  return Number(sleep?.seconds ?? /\bsleep (\d+)/.exec(exec?.command?.join(" ") ?? "")?.[1] ?? 0);
}

/** A container that has got SIGKILL at the end of its pod's grace period. */
interface Kill {
  pod: PodRecord;
  container: string;
  /** Whether more time would help, as far as the evidence shows. */
  reason: "preStopTooLong" | "wasDraining" | "keptListening" | "unknown";
  /** The earliest time at which it can have happened. */
  atMs: number;
}

function listKills({ scenario, startMs }: Evidence, workload: ObservedWorkload): Kill[] {
  if (!isGraceful(scenario)) return [];

  return workload.pods.flatMap((pod) => {
    const { sinceMs = 0, gracePeriodMs = 0, portClosedMs = Infinity } = pod.termination ?? {};
    if (sinceMs < startMs) return [];

    return pod.exits
      .map(({ container, exitCode, reason, finishedMs, atMs: seenMs }) => {
        const deadlineMs = sinceMs + gracePeriodMs;
        const isLate = seenMs >= deadlineMs - STATUS_RESOLUTION_MS;
        if (exitCode !== KILLED || reason === "OOMKilled" || !isLate) return undefined;

        const containers = listContainers(workload);
        const spec = containers.find(({ name }) => name === container);
        const serves = workload.services.length > 0 && (containers.length === 1 || spec?.ports);
        const atMs = Math.max(deadlineMs, finishedMs);
        const kill = (reason: Kill["reason"]): Kill => ({ pod, container, reason, atMs });

        if (1000 * getPreStopSeconds(spec) >= gracePeriodMs) return kill("preStopTooLong");
        if (!serves) return kill("unknown");
        return kill(portClosedMs < atMs - TOLERANCE_MS ? "wasDraining" : "keptListening");
      })
      .filter((kill) => kill !== undefined);
  });
}

function explainKills(
  evidence: Evidence,
  all: readonly Sample[],
  reasons: readonly Kill["reason"][],
  explain: (kill: Kill, workload: ObservedWorkload) => Omit<Explanation, "failures">,
): Explanation[] {
  return explainEach(evidence.workloads, (workload) => {
    const kills = listKills(evidence, workload).filter(({ reason }) => reasons.includes(reason));
    const [first] = kills;
    if (!first) return undefined;

    const cut = evidence.connections.filter(({ server, end }) =>
      kills.some(({ pod, atMs }) => pod === server && end && end.atMs >= atMs - TOLERANCE_MS),
    );
    const failures = listFailures(matchClosures(all, cut));
    return { workload: workload.id, failures, ...explain(first, workload) };
  });
}

const describeContainer = ({ pod, container }: Kill, workload: ObservedWorkload): string =>
  listContainers(workload).length > 1 ? `the container ${container} of ${pod.name}` : pod.name;

export const gracePeriodTooShort = defineDiagnosis({
  name: "grace-period-too-short",
  explain: (evidence, failures) =>
    explainKills(evidence, failures, ["preStopTooLong", "wasDraining"], (kill, workload) => {
      const seconds = getGraceSeconds(workload);
      const terminationGracePeriodSeconds = Math.max(DEFAULT_GRACE_SECONDS, 2 * seconds);
      const state =
        kill.reason === "wasDraining"
          ? "had closed its port and was still shutting down"
          : "was still in its preStop hook";
      return {
        text: `${describeContainer(kill, workload)} ${state} when its grace period of ${seconds} s ended, and was killed`,
        advice:
          "Raise terminationGracePeriodSeconds above the preStop hook plus the slowest request.",
        patches: [patchPods(workload, { terminationGracePeriodSeconds })],
      };
    }),
});

export const sigtermIgnored = defineDiagnosis({
  name: "sigterm-ignored",
  explain: (evidence, failures) =>
    explainKills(evidence, failures, ["keptListening", "unknown"], (kill, workload) => {
      const state = kill.reason === "keptListening" ? "kept listening" : "kept running";
      return {
        text: `${describeContainer(kill, workload)} ${state} after SIGTERM, and was killed when its grace period of ${getGraceSeconds(workload)} s ended`,
        advice:
          "The code must handle SIGTERM: finish its work, and exit. A container's first process ignores the signal unless it has a handler, and a shell doesn't forward it unless it starts the program with exec.",
      };
    }),
});

export const noPreStop = defineDiagnosis({
  name: "no-prestop",
  explain: (evidence, failures) =>
    explainEach(evidence.workloads, (workload) => {
      const refused = listConnectionsTo(evidence, workload).filter(
        ({ isAccepted, server, startMs }) => !isAccepted && isTerminatingAt(server, startMs),
      );
      const matches = matchAttempts(failures, refused);
      const { server, port, isToService } = selectWorstPod(matches)[0]?.connection ?? {};
      const container = findContainer(workload, port);
      if (!server || !container) return undefined;

      const times = refused.filter((each) => each.server === server).map(({ startMs }) => startMs);
      const gapMs = times.reduce((a, b) => Math.max(a, b)) - times.reduce((a, b) => Math.min(a, b));
      const gap = gapMs < 100 ? "just" : formatSeconds(gapMs);
      const removal = isToService ? "kube-proxy removed it" : "its clients stopped connecting";

      const { preStop } = container.lifecycle ?? {};
      const seconds = getPreStopSeconds(container) + PRE_STOP_SECONDS;
      const graceSeconds = getGraceSeconds(workload);
      const patch = patchPods(workload, {
        ...(graceSeconds < DEFAULT_GRACE_SECONDS && {
          terminationGracePeriodSeconds: graceSeconds + PRE_STOP_SECONDS,
        }),
        containers: [{ name: container.name, lifecycle: { preStop: { sleep: { seconds } } } }],
      });
      return {
        workload: workload.id,
        failures: listFailures(matches),
        text: `${server.name} closed its port ${gap} before ${removal}`,
        advice: preStop
          ? `Let the preStop hook wait ${PRE_STOP_SECONDS} s longer before the server stops.`
          : "Delay SIGTERM with a preStop hook, so that the pod serves until nothing is sent to it.",
        // A hook has only one action, and the patch must not replace the user's.
        ...((!preStop || preStop.sleep) && { patches: [patch] }),
      };
    }),
});

function matchShutdowns(
  evidence: Evidence,
  workload: ObservedWorkload,
  failures: readonly Sample[],
): Match[] {
  const closed = listConnectionsTo(evidence, workload).filter(
    ({ server, end }) => end && isTerminatingAt(server, end.atMs),
  );
  return matchClosures(failures, closed);
}

export const requestsCutOff = defineDiagnosis({
  name: "requests-cut-off",
  explain: (evidence, failures) =>
    explainEach(evidence.workloads, (workload) => {
      const matches = matchShutdowns(evidence, workload, failures);
      const ages = matches.map(({ failure }) => failure.endMs - failure.startMs);
      const pod = selectWorstPod(matches)[0]?.connection.server;
      const count = (minMs: number) => ages.filter((ageMs) => ageMs > minMs).length;
      if (!pod || (count(IN_PROGRESS_MS) < 2 && count(MAX_RACE_MS) === 0)) return undefined;
      return {
        workload: workload.id,
        failures: listFailures(matches),
        text: `${pod.name} closed their connections as it shut down, up to ${formatSeconds(Math.max(...ages))} after they began`,
        advice:
          "After SIGTERM, the code must finish the requests in progress before it exits. A preStop hook doesn't help, because kept-alive connections keep bringing requests.",
      };
    }),
});

/**
 * Returns whether a request may have raced with the closing of its connection. If the pod itself
 * has responded with an error, it wasn't closing the connection.
 */
const mayBeRace = ({ failure, connection }: Match): boolean =>
  connection.startMs < failure.startMs &&
  (connection.client !== undefined || !failure.error?.startsWith("HTTP "));

/**
 * Detects requests that were sent just as an idle connection closed. HTTP/1.1 can't avoid this race
 * (RFC 9112, section 9.5).
 */
export const idleConnectionClosed = defineDiagnosis({
  name: "idle-connection-closed",
  isUnavoidable: true,
  explain: (evidence, failures) =>
    explainEach(evidence.workloads, (workload) => {
      const all = matchShutdowns(evidence, workload, failures).filter(mayBeRace);
      const matches = [...Map.groupBy(all, ({ connection }) => connection.server).values()]
        .filter(({ length }) => length <= MAX_RACES_PER_POD)
        .flat();
      const pod = matches[0]?.connection.server;
      if (!pod) return undefined;
      return {
        workload: workload.id,
        failures: listFailures(matches),
        text: `${pod.name} closed a connection just as it was used, which most HTTP clients retry`,
      };
    }),
});
