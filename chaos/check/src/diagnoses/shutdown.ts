// What goes wrong when a pod is deleted. Two things then begin at the same time:
//
//   kubelet      |-- preStop --| SIGTERM ............. SIGKILL, when the grace period ends
//   kube-proxy   |-- up to a second --| sends no new connections; open ones stay
//
// See https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/#pod-termination.
import type { Container } from "@flotilla/api";
import { type Sample, WEBSOCKET_CUT } from "@flotilla/chaos-runner";
import { listContainers } from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import { isGraceful } from "../model/scenario.ts";
import { omitBackground } from "./background.ts";
import {
  defineDiagnosis,
  type Evidence,
  type Explanation,
  explainEach,
  type Hypothesis,
  type ObservedWorkload,
} from "./diagnosis.ts";
import {
  describeContainer,
  formatSeconds,
  getShutdown,
  hasResponse,
  isTerminatingAt,
  isTimeout,
  listConnectionsTo,
  listFailures,
  listLogLines,
  type Match,
  matchAttempts,
  matchClosures,
  PROXY_SYNC_MS,
  selectOverlapping,
  selectWorstPod,
  TOLERANCE_MS,
} from "./evidence.ts";
import {
  delayShutdown,
  extendGrace,
  findPreStopSeconds,
  getGraceSeconds,
  getSleepSeconds,
  tryHooks,
} from "./patches.ts";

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
/** The connections of WebSockets that a load keeps open are older than this. */
const MIN_WEBSOCKET_MS = 1000;
/** Fewer errors than this may coincide with a shutdown by chance. */
const MIN_ERRORS = 2;
const SHUTDOWN_LINE = /\b(sig)?term\b|shut(ting)? ?down|graceful|drain|stopping|terminating/i;

/** Proposes a hook for each of some containers in turn, and then for all of the pod's. */
function delayEach(workload: ObservedWorkload, suspects: readonly Container[]): Hypothesis[] {
  const all = listContainers(workload);
  const choices = [...suspects.map((container) => [container]), ...(all.length > 1 ? [all] : [])];
  return choices.flatMap((containers) => delayShutdown(workload, containers));
}

/** A container that has got SIGKILL at the end of its pod's grace period. */
interface Kill {
  pod: PodRecord;
  container: string;
  /** Whether more time would help, as far as the evidence shows. */
  reason: "preStopTooLong" | "wasDraining" | "keptServing" | "keptListening" | "unknown";
  /** The earliest time at which it can have happened. */
  atMs: number;
}

/**
 * Returns whether a pod that had closed its port still took requests on its old connections: some
 * were open until the end, and no request that was cut off then was nearly as old as the shutdown.
 */
function hasKeptServing(
  pod: PodRecord,
  killMs: number,
  { connections, failures }: Evidence,
): boolean {
  const closedMs = pod.termination?.portClosedMs ?? killMs;
  const cut = connections.filter(
    ({ server, end }) => server === pod && end && end.atMs >= killMs - TOLERANCE_MS,
  );
  const matches = matchClosures(failures, cut);
  const isLong = killMs - closedMs > PROXY_SYNC_MS;
  return (
    isLong &&
    cut.length > 0 &&
    matches.every(({ failure }) => failure.startMs > (closedMs + killMs) / 2)
  );
}

function listKills(evidence: Evidence, workload: ObservedWorkload): Kill[] {
  const { scenario, startMs } = evidence;
  if (!isGraceful(scenario)) return [];

  return workload.pods.flatMap((pod) => {
    const {
      sinceMs = -Infinity,
      gracePeriodMs = 0,
      portClosedMs = Infinity,
    } = pod.termination ?? {};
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

        if (1000 * getSleepSeconds(spec) >= gracePeriodMs) return kill("preStopTooLong");
        if (!serves) return kill("unknown");
        if (portClosedMs >= atMs - TOLERANCE_MS) return kill("keptListening");
        return kill(hasKeptServing(pod, atMs, evidence) ? "keptServing" : "wasDraining");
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
  // Open WebSockets keep many servers from exiting, and `websockets-cut` reports their kills.
  const others = evidence.workloads.filter((each) => !findCutPod(evidence, each));
  return explainEach(others, (workload) => {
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

const isCutWebSocket = ({ error }: Sample): boolean => error?.startsWith(WEBSOCKET_CUT) ?? false;

/** Returns the terminating pod that had closed a connection last when the first WebSocket was cut. */
function findCutPod(evidence: Evidence, workload: ObservedWorkload): PodRecord | undefined {
  const first = evidence.failures.find(isCutWebSocket);
  if (!first || !isGraceful(evidence.scenario)) return undefined;
  const closures = evidence.connections
    .map(({ server, startMs, end }) => ({ server, startMs, endMs: end?.atMs ?? Infinity }))
    .filter(
      ({ server, endMs }) => endMs <= first.endMs + TOLERANCE_MS && isTerminatingAt(server, endMs),
    )
    .filter(({ startMs, endMs }) => endMs - startMs > MIN_WEBSOCKET_MS)
    .sort((a, b) => b.endMs - a.endMs);
  const pod = closures[0]?.server;
  return pod && workload.pods.includes(pod) ? pod : undefined;
}

export const webSocketsCut = defineDiagnosis({
  name: "websockets-cut",
  explain: (evidence, all) =>
    explainEach(evidence.workloads, (workload) => {
      const pod = findCutPod(evidence, workload);
      const failures = all.filter(isCutWebSocket);
      if (!pod || failures.length === 0) return undefined;

      const kill = listKills(evidence, workload).find((each) => each.pod === pod);
      const end = kill
        ? `was killed at the end of its grace period of ${getGraceSeconds(workload)} s`
        : "shut down";
      const closing =
        "the server must send each client a close frame with the code 1001, and then exit";
      return {
        workload: workload.id,
        failures,
        isObserved: true,
        text: `each time, ${failures[0]?.error} when ${pod.name} ${end}`,
        advice:
          kill?.reason === "keptListening"
            ? `The server doesn't react to SIGTERM, or a shell doesn't forward it. After that signal, ${closing}.`
            : `After SIGTERM, ${closing}. Closing an HTTP server doesn't close its WebSockets.`,
      };
    }),
});

export const gracePeriodTooShort = defineDiagnosis({
  name: "grace-period-too-short",
  explain: (evidence, failures) =>
    explainKills(evidence, failures, ["preStopTooLong", "wasDraining"], (kill, workload) => {
      const seconds = getGraceSeconds(workload);
      const state =
        kill.reason === "wasDraining"
          ? "had closed its port and was still shutting down"
          : "was still in its preStop hook";
      return {
        text: `${describeContainer(workload, kill.pod, kill.container)} ${state} when its grace period of ${seconds} s ended, and was killed`,
        isObserved: kill.reason === "preStopTooLong",
        hypotheses: [extendGrace(workload)],
      };
    }),
});

/**
 * Returns whether a container that kept listening may only have been slow: its preStop hook does
 * something of unknown length, or its log shows that it has begun to shut down.
 */
function mayBeSlow(
  evidence: Evidence,
  workload: ObservedWorkload,
  { pod, container }: Kill,
): boolean {
  const spec = listContainers(workload).find(({ name }) => name === container);
  const period = { fromMs: pod.termination?.sinceMs ?? Infinity, toMs: Infinity };
  return (
    findPreStopSeconds(spec) === undefined ||
    listLogLines(evidence, [pod], period).some((line) => SHUTDOWN_LINE.test(line))
  );
}

export const sigtermIgnored = defineDiagnosis({
  name: "sigterm-ignored",
  explain: (evidence, failures) =>
    explainKills(evidence, failures, ["keptListening", "unknown"], (kill, workload) => {
      const state = kill.reason === "keptListening" ? "kept listening" : "kept running";
      // Without a port, nothing shows whether it was still finishing its work.
      const isObserved = kill.reason === "keptListening" && !mayBeSlow(evidence, workload, kill);
      return {
        text: `${describeContainer(workload, kill.pod, kill.container)} ${state} after SIGTERM, and was killed when its grace period of ${getGraceSeconds(workload)} s ended`,
        isObserved,
        hypotheses: isObserved
          ? []
          : [{ ...extendGrace(workload), proves: "grace-period-too-short" }],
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
      if (!server) return undefined;

      const times = refused.filter((each) => each.server === server).map(({ startMs }) => startMs);
      const gapMs = times.reduce((a, b) => Math.max(a, b)) - times.reduce((a, b) => Math.min(a, b));
      const gap = gapMs < 100 ? "just" : formatSeconds(gapMs);
      const removal = isToService ? "kube-proxy removed it" : "its clients stopped connecting";

      const containers = listContainers(workload);
      const owners = containers.filter(({ ports }) =>
        ports?.some(({ containerPort }) => containerPort === port),
      );
      const hypotheses = delayEach(workload, owners.length > 0 ? owners : containers);
      return {
        workload: workload.id,
        failures: listFailures(matches),
        isObserved: true,
        text: `${server.name} closed its port ${gap} before ${removal}${server.termination?.hasHookFailed ? ", because its preStop hook failed" : ""}`,
        hypotheses,
        ...(hypotheses.length === 0 && {
          advice: "Let the preStop hook wait some seconds before it stops the server.",
        }),
      };
    }),
});

/**
 * The containers of a pod get SIGTERM independently. If one exits that another needs, such as
 * php-fpm behind nginx or a database's proxy, the other responds with errors until it exits too.
 */
export const containerExitsEarly = defineDiagnosis({
  name: "container-exits-early",
  explain: (evidence, all) =>
    explainEach(evidence.workloads, (workload) => {
      const errors = all.filter(hasResponse);
      const shutdowns = workload.pods
        .map(({ name, exits: history, termination }) => {
          const { sinceMs = Infinity } = termination ?? {};
          const exits = history
            .filter(({ atMs }) => atMs >= sinceMs)
            .toSorted((a, b) => a.finishedMs - b.finishedMs);
          const last = exits.at(-1);
          const early = exits.filter(
            ({ finishedMs }) => last && last.finishedMs - finishedMs > STATUS_RESOLUTION_MS / 2,
          );
          const [first] = early;
          if (!first || !last) return undefined;
          const period = {
            fromMs: Math.max(sinceMs, first.finishedMs),
            toMs: last.finishedMs + STATUS_RESOLUTION_MS,
          };
          return { name, early, first, last, sinceMs, failures: selectOverlapping(errors, period) };
        })
        .filter((shutdown) => shutdown !== undefined);
      const shown = shutdowns.find(({ failures }) => failures.length > 0);
      if (!shown) return undefined;

      const { name, early, first, last, sinceMs } = shown;
      const containers = listContainers(workload);
      const suspects = containers.filter((each) =>
        early.some(({ container }) => container === each.name),
      );
      const hookSeconds = Math.max(...containers.map(getSleepSeconds));
      const extraSeconds =
        Math.max(0, Math.ceil((last.finishedMs - sinceMs) / 1000) - hookSeconds) + 2;
      const together = suspects.length > 1 ? delayShutdown(workload, suspects, extraSeconds) : [];
      return {
        workload: workload.id,
        failures: [...new Set(shutdowns.flatMap(({ failures }) => failures))],
        text: `the container ${first.container} of ${name} exited ${formatSeconds(last.finishedMs - first.finishedMs)} before ${last.container}, which responded with errors meanwhile`,
        hypotheses: [
          ...suspects.flatMap((container) => delayShutdown(workload, [container], extraSeconds)),
          ...together,
        ],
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

const CLOSE_ADVICE =
  'After SIGTERM, the server must respond with "Connection: close", or with GOAWAY in HTTP/2 and gRPC, so that its clients move to other pods, and exit once its connections are closed.';

/**
 * Removing a pod from a Service only stops new connections. Clients keep using those that they have
 * until the server closes them.
 */
export const keepAlivePinsPod = defineDiagnosis({
  name: "keep-alive-pins-pod",
  explain(evidence, failures) {
    const killed = explainKills(evidence, failures, ["keptServing"], (kill, workload) => ({
      text: `${describeContainer(workload, kill.pod, kill.container)} had closed its port, but kept-alive connections stayed open until it was killed at the end of its grace period of ${getGraceSeconds(workload)} s`,
      hypotheses: [{ ...extendGrace(workload), proves: "grace-period-too-short" }],
      advice: CLOSE_ADVICE,
    }));

    const others = evidence.workloads.filter(
      ({ id }) => !killed.some(({ workload }) => workload === id),
    );
    const refusing = explainEach(others, (workload) => {
      // No new connection has reached the pod for a while, so a request can only have come on an old one.
      const pinned = listConnectionsTo(evidence, workload).filter(({ server, startMs, end }) => {
        const { sinceMs = Infinity } = server.termination ?? {};
        return startMs < sinceMs + PROXY_SYNC_MS && end && end.atMs > sinceMs + PROXY_SYNC_MS;
      });
      const matches = matchClosures(failures, pinned);
      const isYoung = ({ failure }: Match) => failure.endMs - failure.startMs <= IN_PROGRESS_MS;
      const worst = selectWorstPod(matches);
      const pod = worst[0]?.connection.server;
      if (!pod || worst.length <= MAX_RACES_PER_POD || !matches.every(isYoung)) return undefined;
      return {
        workload: workload.id,
        failures: listFailures(matches),
        text: `they failed at once, when ${pod.name} shut down the kept-alive connections that clients still used after its removal from the Service`,
        advice: CLOSE_ADVICE,
      };
    });
    return [...killed, ...refusing];
  },
});

const FINISH_ADVICE =
  "After SIGTERM, the server must finish the requests in progress before it exits. Many only do that with a setting, or after another signal, as nginx and php-fpm do after SIGQUIT.";

const getAgeMs = ({ startMs, endMs }: Sample): number => endMs - startMs;

/** Describes the requests whose connections a terminating pod has closed. */
function findClosed(evidence: Evidence, workload: ObservedWorkload, all: readonly Sample[]) {
  const matches = matchShutdowns(evidence, workload, all);
  const pod = selectWorstPod(matches)[0]?.connection.server;
  const failures = listFailures(matches);
  const ages = failures.map(getAgeMs);
  const count = (minMs: number) => ages.filter((ageMs) => ageMs > minMs).length;
  if (!pod || (count(IN_PROGRESS_MS) < 2 && count(MAX_RACE_MS) === 0)) return undefined;
  const text = `${pod.name} closed their connections as it shut down, up to ${formatSeconds(Math.max(...ages))} after they began`;
  return { failures, text };
}

/**
 * Describes the requests that a proxy in a terminating pod has answered with 502, because the server
 * behind it dropped them. Connections within a pod aren't recorded, so only the times show that.
 */
function findDropped(evidence: Evidence, workload: ObservedWorkload, all: readonly Sample[]) {
  if (!evidence.reached.includes(workload.id)) return undefined;
  const errors = omitBackground(evidence, all).filter(({ error }) => error === "HTTP 502");
  const shutdowns = workload.pods
    .map((pod) => ({ pod, failures: selectOverlapping(errors, getShutdown(workload, pod)) }))
    .filter(({ failures }) => failures.length > 0);
  const failures = [...new Set(shutdowns.flatMap((shutdown) => shutdown.failures))];
  const inProgress = failures.filter((failure) => getAgeMs(failure) > IN_PROGRESS_MS);
  if (inProgress.length < Math.max(MIN_ERRORS, failures.length / 2)) return undefined;
  const text = `they were in progress when ${shutdowns[0]?.pod.name} got SIGTERM, and a proxy responded with 502 in place of the server behind it`;
  return { failures, text };
}

export const requestsCutOff = defineDiagnosis({
  name: "requests-cut-off",
  explain: (evidence, all) =>
    explainEach(evidence.workloads, (workload) => {
      const found = findClosed(evidence, workload, all) ?? findDropped(evidence, workload, all);
      if (!found) return undefined;
      return {
        workload: workload.id,
        ...found,
        // Whether a hook is enough depends on whether the server keeps connections alive.
        hypotheses: tryHooks(workload).map((each) =>
          each.proves
            ? each
            : {
                ...each,
                advice: `${FINISH_ADVICE} Until then, a longer hook hides the flaw: ${each.change}.`,
              },
        ),
        advice: FINISH_ADVICE,
      };
    }),
});

/**
 * Detects servers that keep their connections after SIGTERM, but no longer serve them: they reject
 * requests with 503, or have already closed what the requests need, such as a database's pool.
 */
export const errorsAfterSigterm = defineDiagnosis({
  name: "errors-after-sigterm",
  explain: (evidence, all) =>
    explainEach(evidence.workloads, (workload) => {
      if (!isGraceful(evidence.scenario) || !evidence.reached.includes(workload.id)) {
        return undefined;
      }
      const candidates = omitBackground(evidence, all).filter(
        (failure) => hasResponse(failure) || isTimeout(failure),
      );
      const shutdowns = workload.pods.map((pod) => {
        const period = getShutdown(workload, pod);
        return { pod, ...period, failures: selectOverlapping(candidates, period) };
      });
      const failures = [...new Set(shutdowns.flatMap((shutdown) => shutdown.failures))];
      const shown = shutdowns.find((shutdown) => shutdown.failures.length > 0);
      const last = shown?.failures.at(-1);
      if (!shown || !last || failures.length < MIN_ERRORS) return undefined;

      return {
        workload: workload.id,
        failures,
        text: `they failed with "${last.error}" while ${shown.pod.name} shut down, until ${formatSeconds(last.endMs - shown.fromMs)} after its SIGTERM`,
        hypotheses: tryHooks(workload).filter(({ proves }) => proves),
        advice: `The server must serve every request that it still gets, and only then close its pools and clients. ${CLOSE_ADVICE}`,
      };
    }),
});

/**
 * Detects requests that were sent just as an idle connection closed. HTTP/1.1 can't avoid this race
 * (RFC 9112, section 9.5).
 */
export const idleConnectionClosed = defineDiagnosis({
  name: "idle-connection-closed",
  isUnavoidable: true,
  explain: (evidence, failures) =>
    explainEach(evidence.workloads, (workload) => {
      const all = matchShutdowns(evidence, workload, failures).filter(
        ({ failure, connection }) => connection.startMs < failure.startMs,
      );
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
