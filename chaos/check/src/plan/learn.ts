// Learns how an application behaves, by sending it requests and watching its connections.
import type { KubeObject } from "@flotilla/api";
import { type Clock, errorMessage, isNonEmpty, retry, sleep, withTimeout } from "@flotilla/base";
import { isSameWorkload } from "@flotilla/chaos-experiment";
import type { RequestDeps } from "@flotilla/chaos-runner";
import { httpCaller, prepareCall } from "@flotilla/chaos-runner";
import type { Copy } from "../copies/copies.ts";
import { describeObject } from "../copies/relocate.ts";
import { MAX_REQUESTS, type RequestConfig } from "../input/config.ts";
import {
  type Behavior,
  type Call,
  describeRequest,
  findBackends,
  type Placement,
  placeNamespace,
  type Request,
  toHttpTarget,
} from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import type { Recorder } from "../observe/recorder.ts";
import { type EntryPoint, findEntryPoints, isHealthCheck, resolveRequest } from "./entry-points.ts";

/**
 * How long to retry a first request. A pod without a readiness probe may not listen yet, and the
 * Ingress proxy starts on demand.
 */
const RESPONSE_TIMEOUT_MS = 30_000;
const RETRY_INTERVAL_MS = 250;
const WARM_UP_REQUESTS = 20;
const WARM_UP_INTERVAL_MS = 50;
const NOT_FOUND = 404;

export interface LearnDeps {
  clock: Clock;
  requests: RequestDeps;
  recorder: Recorder;
  requestTimeoutMs: number;
  /** Tells the user what the check doesn't show. */
  note: (text: string) => void;
  signal: AbortSignal;
}

/** Thrown when a request got no response, or not the expected one. */
class RequestError extends Error {
  override name = "RequestError";
  /** Whether the request may work once the application or its proxy has started. */
  readonly isRetriable: boolean;

  constructor(request: Request, reason: string, options: ErrorOptions & { isRetriable: boolean }) {
    super(`${describeRequest(request)}: ${reason}`, options);
    this.isRetriable = options.isRetriable;
  }
}

/**
 * Sends a request once, and resolves to its status code.
 * @throws RequestError if there is no response
 */
function send(request: Request, placement: Placement, deps: LearnDeps): Promise<number> {
  const { clock, requestTimeoutMs } = deps;
  return withTimeout(clock, requestTimeoutMs, async (timeout) => {
    try {
      const call = await prepareCall(toHttpTarget(request, placement), deps.requests);
      const signal = AbortSignal.any([timeout, deps.signal]);
      return (await httpCaller(call, deps.requests)(signal)).status;
    } catch (error) {
      deps.signal.throwIfAborted();
      const reason = timeout.aborted
        ? `no response within ${requestTimeoutMs} ms`
        : errorMessage(error);
      throw new RequestError(request, reason, { isRetriable: true, cause: error });
    }
  });
}

/**
 * Repeats a request until it works, and resolves to the request with its status code.
 * @throws RequestError if it doesn't work in time
 */
export function tryRequest(
  request: Request,
  placement: Placement,
  deps: LearnDeps,
  timeoutMs = RESPONSE_TIMEOUT_MS,
): Promise<Request> {
  const { clock, signal } = deps;
  const isProxied = request.route.kind !== "Service";
  const isRetriable = (error: unknown) => error instanceof RequestError && error.isRetriable;

  return retry(clock, { timeoutMs, intervalMs: RETRY_INTERVAL_MS, isRetriable }, async () => {
    signal.throwIfAborted();
    const status = await send(request, placement, deps);
    // A proxy's redirect, as to HTTPS, never reaches the application.
    const isSuccess = status < (isProxied ? 300 : 400);
    if (request.status ? status === request.status : isSuccess) return { ...request, status };

    throw new RequestError(request, `HTTP ${status}`, {
      isRetriable: status >= 500 || (isProxied && status === NOT_FOUND),
    });
  });
}

/** Returns the first request of an entry point that works, and why those before it didn't. */
async function tryEntryPoint(entryPoint: EntryPoint, placement: Placement, deps: LearnDeps) {
  const problems: string[] = [];
  for (const candidate of entryPoint) {
    // Only the first candidate waits for the application to start.
    const timeoutMs = problems.length > 0 ? 0 : RESPONSE_TIMEOUT_MS;
    try {
      return { request: await tryRequest(candidate, placement, deps, timeoutMs), problems };
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      problems.push(error.message);
    }
  }
  return { request: undefined, problems };
}

/** Makes every replica open its connections. */
async function warmUp(requests: readonly Request[], { placement }: Copy, deps: LearnDeps) {
  const sent: Promise<unknown>[] = [];
  for (let i = 0; i < WARM_UP_REQUESTS; i++) {
    sent.push(Promise.allSettled(requests.map((request) => send(request, placement, deps))));
    await sleep(deps.clock, WARM_UP_INTERVAL_MS, deps.signal);
  }
  await Promise.all(sent);
}

export const isPodOf = (
  pod: PodRecord | undefined,
  workload: Copy["workloads"][number],
  placement: Placement,
) =>
  isSameWorkload(
    { ...workload, namespace: placeNamespace(placement, workload.namespace) },
    pod?.owner,
  );

function listCalls({ placement, workloads }: Copy, recorder: Recorder): Call[] {
  const findId = (pod: PodRecord | undefined) =>
    workloads.find((workload) => isPodOf(pod, workload, placement))?.id;

  const calls = new Map<string, Call>();
  for (const { client, server, isAccepted } of recorder.listConnections(0)) {
    const from = findId(client);
    const to = findId(server);
    if (isAccepted && from && to && from !== to) calls.set(`${from} ${to}`, { from, to });
  }
  return [...calls].sort(([a], [b]) => a.localeCompare(b, "en")).map(([, call]) => call);
}

function listReached(requests: readonly Request[], calls: readonly Call[], { workloads }: Copy) {
  const entries = requests.flatMap(({ backend }) => findBackends(workloads, backend));
  const reached = new Set(entries.map(({ id }) => id));
  for (const id of reached) for (const { from, to } of calls) if (from === id) reached.add(to);
  return [...reached];
}

async function findRequests(objects: readonly KubeObject[], copy: Copy, deps: LearnDeps) {
  const { placement, workloads } = copy;
  const { found, areInternal, unused } = findEntryPoints(objects, workloads);
  const tried = await Promise.all(found.map((each) => tryEntryPoint(each, placement, deps)));
  // Several paths of an Ingress may have fallen back to the same request.
  const all = tried.map(({ request }) => request).filter((request) => request !== undefined);
  const working = [...new Map(all.map((request) => [describeRequest(request), request])).values()];
  await warmUp(working, copy, deps);

  // Users call what nothing in the application calls.
  const calls = listCalls(copy, deps.recorder);
  const isCalled = ({ backend }: Request) =>
    findBackends(workloads, backend).some(({ id }) => calls.some(({ to }) => to === id));
  const outermost = areInternal ? working.filter((request) => !isCalled(request)) : working;
  const requests = isNonEmpty(outermost) ? outermost : working;

  const used = requests.map(describeRequest);
  const problems = tried
    .filter(({ request }) => !request || used.includes(describeRequest(request)))
    .flatMap(({ problems }) => problems);
  return { requests, problems, unused };
}

async function guessRequests(objects: readonly KubeObject[], copy: Copy, deps: LearnDeps) {
  const { requests, problems, unused } = await findRequests(objects, copy, deps);
  if (requests.length === 0) {
    const why = problems.map((problem) => `\n  ${problem}`).join("");
    throw new Error(
      `no request works, so there is nothing to measure. Give one with --request.${why || " The application has no Service with a cluster IP and an HTTP port."}`,
    );
  }

  for (const route of unused) {
    deps.note(
      `Not used, because the cluster's proxy doesn't lead it to a workload: ${describeObject(route)}`,
    );
  }
  for (const problem of problems) deps.note(`Not used, because it fails: ${problem}`);
  for (const request of requests.slice(MAX_REQUESTS)) {
    deps.note(`Not used, because there are too many entry points: ${describeRequest(request)}`);
  }
  return requests.slice(0, MAX_REQUESTS);
}

async function resolveRequests(
  given: readonly RequestConfig[],
  objects: readonly KubeObject[],
  copy: Copy,
  deps: LearnDeps,
): Promise<Request[]> {
  const needsDefault = given.some(({ host }) => host === undefined);
  const { found } = findEntryPoints(objects, copy.workloads);
  const all = found.map(([first]) => first).filter((request) => request !== undefined);
  const entryPoints =
    needsDefault && all.length > 1 ? (await findRequests(objects, copy, deps)).requests : all;

  const requests: Request[] = [];
  for (const config of given) {
    const request = resolveRequest(config, entryPoints, objects, copy.workloads);
    try {
      requests.push(await tryRequest({ ...request, status: config.status }, copy.placement, deps));
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      throw new Error(`this request fails without any fault: ${error.message}`, { cause: error });
    }
  }
  await warmUp(requests, copy, deps);
  return requests;
}

/**
 * Finds requests that work, and the workloads that they reach.
 * @param given the user's requests. Without any, it looks for entry points
 * @throws Error if no request works
 */
export async function learnBehavior(
  given: readonly RequestConfig[],
  objects: readonly KubeObject[],
  copy: Copy,
  deps: LearnDeps,
): Promise<Behavior> {
  const { recorder, note } = deps;
  const requests = await (given.length > 0
    ? resolveRequests(given, objects, copy, deps)
    : guessRequests(objects, copy, deps));
  const calls = listCalls(copy, recorder);
  const reached = listReached(requests, calls, copy);

  for (const request of given.length > 0 ? [] : requests) {
    if (!isHealthCheck(copy.workloads, request)) continue;
    note(
      `${describeRequest(request)} is a health check. It doesn't show whether real requests are cut off, time out, or need a dependency. Give one with --request`,
    );
  }
  const unreached = copy.workloads.map(({ id }) => id).filter((id) => !reached.includes(id));
  if (unreached.length > 0) {
    note(
      `No request was seen to reach ${unreached.join(", ")}, so outages there go unnoticed. Add one with --request`,
    );
  }

  const startups = recorder
    .listPods([...copy.placement.namespaces.values()])
    .map(({ createdMs, readyPeriods: [first] }) => (first?.fromMs ?? createdMs) - createdMs);
  return { requests, calls, reached, startupMs: Math.max(0, ...startups) };
}
