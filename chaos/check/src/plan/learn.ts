// Learns how an application behaves, by sending it requests and watching its connections.
import type { KubeObject } from "@flotilla/api";
import { type Clock, errorMessage, isNonEmpty, retry, sleep, withTimeout } from "@flotilla/base";
import type { RequestDeps } from "@flotilla/chaos-runner";
import { httpCaller, isFailure, prepareCall } from "@flotilla/chaos-runner";
import type { Copy } from "../copies/copies.ts";
import { describeObject } from "../copies/relocate.ts";
import { isTimeout } from "../diagnoses/evidence.ts";
import { type CheckConfig, MAX_REQUESTS, type RequestConfig } from "../input/config.ts";
import {
  type Behavior,
  type Call,
  describeRequest,
  findBackends,
  isPlacedAs,
  listContainers,
  type Placement,
  type Request,
  toHttpTarget,
} from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import type { Recorder } from "../observe/recorder.ts";
import { calibrate, createLoad } from "./calibrate.ts";
import {
  type EntryPoint,
  findEntryPoints,
  isForMonitoring,
  isHealthCheck,
  resolveRequest,
} from "./entry-points.ts";
import { findWebSocket } from "./websockets.ts";

/**
 * How long to retry a first request. A pod without a readiness probe may not listen yet, and the
 * Ingress proxy starts on demand.
 */
const RESPONSE_TIMEOUT_MS = 30_000;
const RETRY_INTERVAL_MS = 250;
/** kube-proxy syncs at most once a second. */
const PROXY_DELAY_MS = 1500;
const WARM_UP = { perSecond: 10, durationMs: 1000, maxRounds: 15 };
const NOT_FOUND = 404;
const MAX_REDIRECTS = 3;
const LOGIN_PATH = /\b(log[-_]?in|sign[-_]?in|sso|saml|oauth2?|auth|authorize)\b/i;
const PASSWORD_FIELD = /<input[^>]{0,200}type=["']?password/i;

export interface LearnDeps {
  clock: Clock;
  requests: RequestDeps;
  recorder: Recorder;
  requestTimeoutMs: number;
  note: (text: string) => void;
  /** Reports an entry point that gets no requests, with the reason. */
  skip: (text: string) => void;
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
 * Sends a request once, and resolves to its response.
 * @throws RequestError if there is no response
 */
function send(request: Request, placement: Placement, deps: LearnDeps) {
  const { clock, requestTimeoutMs } = deps;
  return withTimeout(clock, requestTimeoutMs, async (timeout) => {
    try {
      const call = await prepareCall(toHttpTarget(request, placement), deps.requests);
      const signal = AbortSignal.any([timeout, deps.signal]);
      return await httpCaller(call, deps.requests)(signal);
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
 * @param isExpected whether the request is known to work, unlike a guess. Any status then means that
 *   the server may not have loaded its routes yet
 * @throws RequestError if it doesn't work in time
 */
export function tryRequest(
  request: Request,
  placement: Placement,
  deps: LearnDeps,
  { timeoutMs = RESPONSE_TIMEOUT_MS, isExpected = false } = {},
): Promise<Request> {
  const { clock, signal } = deps;
  const isProxied = request.route.kind !== "Service";
  const isRetriable = (error: unknown) => error instanceof RequestError && error.isRetriable;

  return retry(clock, { timeoutMs, intervalMs: RETRY_INTERVAL_MS, isRetriable }, async () => {
    signal.throwIfAborted();
    const { status, text } = await send(request, placement, deps);
    // An expected status says that the user knows what the request does.
    if (status === request.status) return request;
    // A proxy's redirect never reaches the application.
    if (!request.status && status < (isProxied ? 300 : 400)) {
      const isLogin = LOGIN_PATH.test(request.path) || PASSWORD_FIELD.test(text);
      const page = isLogin && (request.method ?? "GET") === "GET" ? "a login page" : undefined;
      return { ...request, status, shallow: status >= 300 ? "a redirect" : page };
    }

    throw new RequestError(request, `HTTP ${status}`, {
      isRetriable: status >= 500 || (isProxied && status === NOT_FOUND) || isExpected,
    });
  });
}

/**
 * Waits until kube-proxy has the pods of a copy that has just become ready. An earlier request could
 * fail within the application, which may then keep a dependency marked as down.
 */
export const waitForProxies = ({ clock, signal }: LearnDeps): Promise<unknown> =>
  sleep(clock, PROXY_DELAY_MS, signal);

/** Follows the redirects of a request as far as they stay on its host and work. */
async function followRedirects(
  request: Request,
  placement: Placement,
  deps: LearnDeps,
): Promise<Request> {
  let current = request;
  for (let i = 0; i < MAX_REDIRECTS && current.shallow === "a redirect"; i++) {
    const base = `http://${current.headers?.["host"] ?? "host.invalid"}${current.path}`;
    const { location = "" } = await send(current, placement, deps);
    const target = URL.parse(location, base);
    const isLocal =
      target?.host === new URL(base).host ||
      target?.hostname.startsWith(`${current.backend.name}.`);
    if (!target || !isLocal) break;

    const next = { ...current, path: target.pathname + target.search, status: undefined };
    try {
      current = await tryRequest(next, placement, deps, { timeoutMs: 0 });
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      break;
    }
  }
  return current;
}

/** Returns the first request of an entry point that works, and why those before it didn't. */
async function tryEntryPoint(entryPoint: EntryPoint, placement: Placement, deps: LearnDeps) {
  const problems: string[] = [];
  for (const candidate of entryPoint) {
    // Only the first candidate waits for the application to start.
    const timeoutMs = problems.length > 0 ? 0 : RESPONSE_TIMEOUT_MS;
    try {
      const request = await tryRequest(candidate, placement, deps, { timeoutMs });
      const isSamePath = request.path === entryPoint[0]?.path;
      return { request: await followRedirects(request, placement, deps), problems, isSamePath };
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      problems.push(error.message);
    }
  }
  return { request: undefined, problems, isSamePath: false };
}

/**
 * Makes the replicas load their code and open their connections. Without a readiness probe, some may
 * not even listen yet.
 */
async function warmUp(requests: readonly Request[], { placement }: Copy, deps: LearnDeps) {
  if (requests.length === 0) return;
  const measure = createLoad(requests, placement, deps);
  for (let round = 0; round < WARM_UP.maxRounds; round++) {
    const samples = await measure(WARM_UP.perSecond * requests.length, WARM_UP.durationMs);
    // A timeout is more likely from a queue, which another round would only lengthen.
    if (samples.every((sample) => !isFailure(sample) || isTimeout(sample))) return;
  }
}

function listCalls({ placement, workloads }: Copy, recorder: Recorder): Call[] {
  const findId = (pod: PodRecord | undefined) =>
    workloads.find((workload) => isPlacedAs(workload, placement, pod?.owner))?.id;

  const calls = new Map<string, Call>();
  for (const { client, server, isAccepted, isToService } of recorder.listConnections(0)) {
    const from = findId(client);
    const to = findId(server);
    if (!isAccepted || !from || !to || from === to) continue;
    const key = `${from} ${to}`;
    calls.set(key, { from, to, isDirect: !isToService || calls.get(key)?.isDirect });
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
  const failed = tried.filter(
    ({ request, problems }) =>
      problems.length > 0 && (!request || used.includes(describeRequest(request))),
  );
  return { requests, failed, unused };
}

async function guessRequests(objects: readonly KubeObject[], copy: Copy, deps: LearnDeps) {
  const { requests, failed, unused } = await findRequests(objects, copy, deps);
  const problems = failed.flatMap(({ problems }) => problems);
  if (requests.length === 0 && problems.length > 0) {
    const why = problems.map((problem) => `\n  ${problem}`).join("");
    throw new Error(
      `no request works, so there is nothing to measure. Give one with --request.${why}`,
    );
  }

  for (const route of unused) {
    deps.note(`Skipped ${describeObject(route)}, which has no backend in this application`);
  }
  for (const { problems, isSamePath } of failed) {
    const [first] = problems;
    if (isSamePath) {
      deps.note(`Requests go to the Service directly, because of this: ${first}`);
    } else {
      deps.skip(`${first}, without any fault`);
    }
  }
  for (const request of requests.slice(MAX_REQUESTS)) {
    deps.skip(
      `${describeRequest(request)}, because there are more than ${MAX_REQUESTS} entry points`,
    );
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
      const wanted = { ...request, status: config.status };
      requests.push(await tryRequest(wanted, copy.placement, deps, { isExpected: true }));
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      throw new Error(`this request fails without any fault: ${error.message}`, { cause: error });
    }
  }
  await warmUp(requests, copy, deps);
  return requests;
}

/**
 * Finds requests that work. There are none if no Service has an HTTP port.
 * @param given the user's requests. Without any, it looks for entry points
 * @throws Error if all of them fail
 */
export async function chooseRequests(
  given: readonly RequestConfig[],
  objects: readonly KubeObject[],
  copy: Copy,
  deps: LearnDeps,
): Promise<Request[]> {
  await waitForProxies(deps);
  const requests = await (given.length > 0
    ? resolveRequests(given, objects, copy, deps)
    : guessRequests(objects, copy, deps));
  return requests.map((request, i) =>
    isHealthCheck(copy.workloads, request) && given[i]?.status === undefined
      ? { ...request, shallow: "a health check" }
      : request,
  );
}

function listIdlePorts(
  { placement, workloads }: Copy,
  reached: readonly string[],
  recorder: Recorder,
) {
  const connections = recorder.listConnections(0).filter(({ isAccepted }) => isAccepted);

  return workloads
    .filter(({ id }) => reached.includes(id))
    .flatMap((workload) => {
      const own = connections.filter(({ server }) => isPlacedAs(workload, placement, server.owner));
      const used = new Set(own.map(({ port }) => port));
      const declared = listContainers(workload).flatMap(({ ports = [] }) => ports);

      const idle = new Map<string, string>();
      const ports = workload.services.flatMap(({ spec }) => spec?.ports ?? []);
      for (const { name = "", port, targetPort = port, protocol } of ports) {
        const number =
          declared.find((each) => each.name === targetPort)?.containerPort ?? targetPort;
        if (typeof number !== "number" || isForMonitoring(name)) continue;
        if (protocol === "TCP" && used.has(number)) continue;
        const label = `${number}${protocol === "TCP" ? "" : `/${protocol}`}`;
        idle.set(label, name ? `${label} (${name})` : label);
      }
      return [...idle.values()].map((port) => ({ workload: workload.id, port }));
    });
}

async function listWebSockets(
  requests: readonly Request[],
  { placement, workloads }: Copy,
  deps: LearnDeps,
) {
  const paths = new Map<string, string>();
  for (const request of requests) {
    const path = await findWebSocket(request, placement, deps);
    if (path) for (const { id } of findBackends(workloads, request.backend)) paths.set(id, path);
  }
  return [...paths].map(([workload, path]) => ({ workload, path }));
}

/**
 * Calibrates the load and runs the control, and finds the workloads that the requests reach.
 * @throws Error if too many requests fail without a fault
 */
export async function learnBehavior(
  requests: Request[],
  { perSecond }: Pick<CheckConfig, "perSecond">,
  copy: Copy,
  deps: LearnDeps,
): Promise<Behavior> {
  const { recorder } = deps;
  const baseline =
    requests.length > 0
      ? await calibrate(perSecond, createLoad(requests, copy.placement, deps))
      : { perSecond: 0, requests: 0, failures: [], medianMs: 0 };
  const calls = listCalls(copy, recorder);
  const reached = listReached(requests, calls, copy);

  const startups = recorder
    .listPods([...copy.placement.namespaces.values()])
    .map(({ createdMs, readyPeriods: [first] }) => (first?.fromMs ?? createdMs) - createdMs);
  return {
    requests,
    calls,
    reached,
    baseline,
    startupMs: Math.max(0, ...startups),
    idlePorts: listIdlePorts(copy, reached, recorder),
    webSockets: await listWebSockets(requests, copy, deps),
  };
}
