// Queries that several diagnoses share.
import type { Sample } from "@flotilla/chaos-runner";
import { classifyFailure, listContainers, type Workload } from "../model/application.ts";
import type { ConnectionRecord, ContainerExit, Period, PodRecord } from "../model/records.ts";
import { changesVersion, cutsPower } from "../model/scenario.ts";
import { findErrorLine } from "../observe/exit-logs.ts";
import type { Evidence, ObservedWorkload } from "./diagnosis.ts";
import { getSleepSeconds } from "./patches.ts";

/**
 * How far apart two times may be and still match. Requests, connections and pods are observed by
 * different processes, each with its own delay.
 */
export const TOLERANCE_MS = 300;
/**
 * How long kube-proxy may lag. It syncs at most once a second (`minSyncPeriod`), which takes time
 * too.
 */
export const PROXY_SYNC_MS = 2000;

/** Failures that are further apart than this aren't one burst. */
const MAX_PAUSE_MS = 1500;

export const formatSeconds = (durationMs: number): string =>
  `${Number((Math.max(0, durationMs) / 1000).toFixed(durationMs < 10_000 ? 1 : 0))} s`;

export const isReadyAt = ({ readyPeriods }: PodRecord, atMs: number): boolean =>
  readyPeriods.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs);

export const isTerminatingAt = ({ termination }: PodRecord, atMs: number): boolean =>
  termination !== undefined && termination.sinceMs <= atMs + TOLERANCE_MS;

export const hasLostPower = ({ scenario, nodes }: Evidence, { node = "" }: PodRecord): boolean =>
  cutsPower(scenario) && nodes.includes(node);

export const findTarget = ({ workloads, scenario }: Evidence): ObservedWorkload | undefined =>
  workloads.find(({ id }) => id === scenario.target);

export const listCallers = ({ workloads, calls }: Evidence, callee: string): ObservedWorkload[] =>
  workloads.filter(({ id }) => calls.some(({ from, to }) => from === id && to === callee));

export const listConnectionsTo = (
  { connections }: Evidence,
  { pods }: Pick<ObservedWorkload, "pods">,
): ConnectionRecord[] => connections.filter(({ server }) => pods.includes(server));

export const selectOverlapping = (
  failures: readonly Sample[],
  { fromMs, toMs }: Period,
): Sample[] =>
  failures.filter(({ startMs, endMs }) => endMs >= fromMs - TOLERANCE_MS && startMs <= toMs);

/** A failed request, and the connection that has made it fail. */
export interface Match {
  failure: Sample;
  connection: ConnectionRecord;
}

/**
 * Pairs the requests with connections that weren't accepted. A connection may be the request's own,
 * or one that the application has opened for it. Later requests may have waited for the same one,
 * and then failed at the same moment.
 */
export function matchAttempts(
  failures: readonly Sample[],
  connections: readonly ConnectionRecord[],
): Match[] {
  // By the time at which they failed. A client with several channels waits for several at once.
  const attempts = new Map<number, ConnectionRecord>();
  const matches: Match[] = [];
  for (const failure of failures) {
    const { startMs, endMs } = failure;
    const own = connections.find(
      (each) => startMs - TOLERANCE_MS <= each.startMs && each.startMs <= endMs + TOLERANCE_MS,
    );
    if (own) attempts.set(endMs, own);

    const connection =
      own ?? [...attempts].find(([atMs]) => Math.abs(atMs - endMs) <= TOLERANCE_MS)?.[1];
    if (connection) matches.push({ failure, connection });
  }
  return matches;
}

/**
 * Pairs the requests with the connections that a pod has closed when they failed. A request that got
 * a response can only have lost a connection between two pods, and not its own.
 */
export function matchClosures(
  failures: readonly Sample[],
  connections: readonly ConnectionRecord[],
): Match[] {
  const closed = connections.filter(({ end }) => end && end.how !== "closedByClient");
  const matches: Match[] = [];
  for (const failure of failures) {
    const connection = closed.find(
      ({ client, end }) =>
        (client || !hasResponse(failure)) &&
        Math.abs((end?.atMs ?? Infinity) - failure.endMs) <= TOLERANCE_MS,
    );
    if (connection && !isTimeout(failure)) matches.push({ failure, connection });
  }
  return matches;
}

export const isTimeout = ({ error }: Sample): boolean =>
  error?.startsWith("no response within") ?? false;

export const hasResponse = ({ error }: Sample): boolean => /^(HTTP|gRPC) /.test(error ?? "");

/** Returns the first failure, and those like it that follow without a pause. */
export function takeBurst(failures: readonly Sample[]): Sample[] {
  const burst = failures.slice(0, 1);
  for (const failure of failures.slice(1)) {
    const last = burst.at(-1) ?? failure;
    if (failure.startMs - last.startMs > MAX_PAUSE_MS) break;
    if (classifyFailure(failure) === classifyFailure(last)) burst.push(failure);
  }
  return burst;
}

/** Describes how a container has exited, for example as `exited with 1 ("connection refused")`. */
export function describeExit({ reason, exitCode, logLine }: ContainerExit): string {
  if (reason === "OOMKilled") return "ran out of memory";
  return `exited with ${exitCode}${quoteLine(logLine)}`;
}

/** Returns the lines that some pods have logged in a period. */
export const listLogLines = (
  { logs }: Evidence,
  pods: readonly PodRecord[],
  { fromMs, toMs }: Period,
): string[] =>
  logs
    .filter(({ atMs }) => fromMs <= atMs && atMs <= toMs)
    .filter(({ source }) => pods.some(({ name }) => name === source))
    .map(({ text }) => text);

/** Formats a line of a log as a parenthesis that can end a clause, or as nothing if there is none. */
export const quoteLine = (line: string | undefined): string =>
  line ? ` (${JSON.stringify(line)})` : "";

/** Quotes the last error that some pods have logged in a period, as `quoteLine` does. */
export const quoteError = (
  evidence: Evidence,
  pods: readonly PodRecord[],
  period: Period,
): string => quoteLine(findErrorLine(listLogLines(evidence, pods, period)));

/** Returns the second half of the wait for a recovery. Earlier errors may be from the fault itself. */
export const getLatePeriod = ({ faultEndMs, endMs }: Evidence): Period => ({
  fromMs: (faultEndMs + endMs) / 2,
  toMs: endMs,
});

/** Names a container, by its pod's name alone if the pod has no other. */
export const describeContainer = (workload: Workload, pod: PodRecord, container: string): string =>
  listContainers(workload).every(({ name }) => name === container)
    ? pod.name
    : `the container ${container} of ${pod.name}`;

/** Returns the matches of the pod that has most of them. */
export const selectWorstPod = (matches: readonly Match[]): Match[] =>
  [...Map.groupBy(matches, ({ connection }) => connection.server).values()].sort(
    (a, b) => b.length - a.length,
  )[0] ?? [];

export const listFailures = (matches: readonly Match[]): Sample[] =>
  matches.map(({ failure }) => failure);

export const isRollout = ({ scenario }: Evidence): boolean =>
  scenario.type === "rollout" || scenario.type === "broken-rollout" || changesVersion(scenario);

/** Returns the time from a pod's first SIGTERM until it is gone. It is empty if the pod stays. */
export function getShutdown(workload: ObservedWorkload, { termination }: PodRecord): Period {
  const { sinceMs = Infinity, goneMs = Infinity, hasHookFailed } = termination ?? {};
  const hookSeconds = Math.min(...listContainers(workload).map(getSleepSeconds));
  return { fromMs: sinceMs + (hasHookFailed ? 0 : 1000 * hookSeconds), toMs: goneMs };
}

/** Describes the scenario's outage in a clause, such as "api was down". */
export function describeOutage({ scenario: { type, target } }: Evidence): string {
  if (type === "dns-outage") return "DNS was down";
  if (type === "dependency-slow") return `${target} was slow`;
  return type === "dependency-down" ? `${target} was down` : `a pod of ${target} was gone`;
}
