// Learns how an application behaves, by sending it requests and watching its connections.
import type { KubeObject } from "@flotilla/api";
import { type Clock, errorMessage, isNonEmpty, retry, sleep, withTimeout } from "@flotilla/base";
import {
  createHttpClient,
  createHttpSender,
  type HttpResult,
  isFailure,
  prepareCall,
  type RequestDeps,
  requireContents,
} from "@flotilla/chaos-runner";
import type { Copy } from "../copies/copies.ts";
import { describeObject } from "../copies/relocate.ts";
import { isTimeout } from "../diagnoses/evidence.ts";
import {
  type CheckConfig,
  isIdentified,
  MAX_REQUESTS,
  type Processed,
  type RequestConfig,
} from "../input/config.ts";
import {
  type Baseline,
  type Behavior,
  type Call,
  describeRequest,
  findBackends,
  isPlacedAs,
  listContainers,
  type Placement,
  type Request,
  toHttpTarget,
  type Workload,
} from "../model/application.ts";
import type { PodRecord } from "../model/records.ts";
import type { Recorder } from "../observe/recorder.ts";
import { calibrate, createLoad, runControl } from "./calibrate.ts";
import {
  type EntryPoint,
  findEntryPoints,
  isForMonitoring,
  isHealthCheck,
  resolveRequest,
} from "./entry-points.ts";
import { readProtoFile, reflect, serializeMessage } from "./grpc.ts";

/**
 * How long to retry a first request. A pod without a readiness probe may not listen yet, and the
 * Ingress proxy starts on demand.
 */
const RESPONSE_TIMEOUT_MS = 30_000;
const RETRY_INTERVAL_MS = 250;
/** kube-proxy syncs at most once a second. */
const PROXY_DELAY_MS = 1500;
const WARM_UP = { perSecond: 10, durationMs: 1000, maxRounds: 15 };
/** The default paths of common frameworks. A WebSocket on another path isn't noticed. */
const WEBSOCKET_PATHS = ["/ws", "/websocket", "/cable", "/socket.io/?EIO=4&transport=websocket"];
const WEBSOCKET_TIMEOUT_MS = 1000;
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

/** Exchanges a request's first messages. Only plain HTTP has a response to look at. */
async function exchange(
  request: Request,
  placement: Placement,
  deps: LearnDeps,
  signal: AbortSignal,
) {
  const target = toHttpTarget(request, placement);
  if (request.grpc || request.websocket) {
    const { attempt, close } = await createHttpClient(target, 0, deps.requests);
    await attempt(signal).finally(close);
    return { status: target.status, text: "", cookies: [] };
  }

  const sender = await createHttpSender({ ...target, status: request.status }, 0, deps.requests);
  return sender.send(deps.requests.createId(), signal).finally(sender.close);
}

/**
 * Sends a request once, and resolves to its response.
 * @throws RequestError if there is no response, or it lacks the expected text
 */
function send(request: Request, placement: Placement, deps: LearnDeps): Promise<HttpResult> {
  const { clock, requestTimeoutMs } = deps;
  return withTimeout(clock, requestTimeoutMs, async (timeout) => {
    try {
      const signal = AbortSignal.any([timeout, deps.signal]);
      const result = await exchange(request, placement, deps, signal);
      if (!request.grpc) requireContents(result, request.contains);
      return result;
    } catch (error) {
      deps.signal.throwIfAborted();
      const reason = timeout.aborted
        ? `no response within ${requestTimeoutMs} ms`
        : errorMessage(error);
      const isRetriable = reason !== "gRPC UNIMPLEMENTED";
      throw new RequestError(request, reason, { isRetriable, cause: error });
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
    if (status === request.status || request.grpc || request.websocket) return request;
    // A proxy's redirect never reaches the application.
    if (!request.status && status < (isProxied ? 300 : 400)) {
      const isLogin = LOGIN_PATH.test(request.path) || PASSWORD_FIELD.test(text);
      const page =
        isLogin && !request.contains && (request.method ?? "GET") === "GET"
          ? "a login page"
          : undefined;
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

/** Returns the workloads that have got connections from outside of the application. */
function listEntered({ placement, workloads }: Copy, recorder: Recorder): Workload[] {
  const namespaces = [...placement.namespaces.values()];
  const servers = recorder
    .listConnections(0)
    // Only the load and the Ingress proxy count, and not an operator.
    .filter(
      ({ client, isAccepted }) =>
        isAccepted && (client?.namespace ?? "kube-system") === "kube-system",
    )
    .filter(({ server }) => namespaces.includes(server.namespace))
    .map(({ server }) => server);
  return workloads.filter((workload) =>
    servers.some(({ owner }) => isPlacedAs(workload, placement, owner)),
  );
}

const listBackends = (requests: readonly Request[], { workloads }: Copy): Workload[] =>
  requests.flatMap(({ backend }) => findBackends(workloads, backend));

function listReached(entries: readonly Workload[], calls: readonly Call[]): string[] {
  const reached = new Set(entries.map(({ id }) => id));
  for (const id of reached) for (const { from, to } of calls) if (from === id) reached.add(to);
  return [...reached];
}

async function findRequests(objects: readonly KubeObject[], copy: Copy, deps: LearnDeps) {
  const { placement, workloads } = copy;
  const { found, areInternal, unused, hasHttp } = findEntryPoints(objects, workloads);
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
  return { requests, failed, unused, hasHttp };
}

async function guessRequests(objects: readonly KubeObject[], copy: Copy, deps: LearnDeps) {
  const { requests, failed, unused, hasHttp } = await findRequests(objects, copy, deps);
  const problems = failed.flatMap(({ problems }) => problems);
  // An application without plain HTTP may need a certificate, or have no health service.
  if (requests.length === 0 && problems.length > 0 && hasHttp) {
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

/** Serializes the message of a gRPC request. An empty message needs no schema. */
async function addMessage(
  request: Request,
  { grpc }: RequestConfig,
  { placement }: Copy,
  deps: LearnDeps,
): Promise<Request> {
  if (!grpc || (!grpc.message && !grpc.proto)) return request;
  const { callGrpc } = await import("@flotilla/chaos-runner/grpc");
  const callMethod = async (path: string, message: Buffer) => {
    const call = await prepareCall(toHttpTarget({ ...request, path }, placement), deps.requests);
    return withTimeout(deps.clock, deps.requestTimeoutMs, (signal) =>
      callGrpc(call, message, signal),
    );
  };
  const reflectOnce = () => reflect(request.path.split("/")[1] ?? "", callMethod);
  // A server without a readiness probe may not listen yet.
  const isRetriable = (error: unknown) =>
    /No connection|Connection dropped/.test(errorMessage(error));
  const retrying = { timeoutMs: RESPONSE_TIMEOUT_MS, intervalMs: RETRY_INTERVAL_MS, isRetriable };

  try {
    const root = grpc.proto
      ? readProtoFile(grpc.proto)
      : await retry(deps.clock, retrying, reflectOnce);
    return {
      ...request,
      grpc: { message: serializeMessage(root, grpc.method, grpc.message ?? {}) },
    };
  } catch (error) {
    throw new Error(`${describeRequest(request)}: ${errorMessage(error)}`, { cause: error });
  }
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
    const resolved = resolveRequest(config, entryPoints, objects, copy.workloads);
    const request = await addMessage(resolved, config, copy, deps);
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

/** Returns a request for each Service that turns out to accept WebSockets, and has none yet. */
async function findWebSockets(requests: readonly Request[], { placement }: Copy, deps: LearnDeps) {
  const impatient = { ...deps, requestTimeoutMs: WEBSOCKET_TIMEOUT_MS };
  const byService = Map.groupBy(requests, ({ backend }) => `${backend.namespace}/${backend.name}`);

  const found: Request[] = [];
  for (const own of byService.values()) {
    const [first] = own;
    if (!first || own.some(({ grpc, websocket }) => grpc || websocket)) continue;
    const { route, backend, headers, login } = first;
    const plain = own.filter((each) => (each.method ?? "GET") === "GET" && !isIdentified(each));
    const candidates = [...plain.map(({ path }) => path), ...WEBSOCKET_PATHS].map(
      (path): Request => ({ route, backend, headers, login, path, websocket: {} }),
    );
    for (const candidate of candidates) {
      const works = await send(candidate, placement, impatient).catch((error) => {
        if (!(error instanceof RequestError)) throw error;
      });
      if (!works) continue;
      found.push(candidate);
      break;
    }
  }
  return found;
}

/**
 * Finds requests that work. There are none if no Service has a port for HTTP or gRPC.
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
  const judged = requests.map((request, i) =>
    isHealthCheck(copy.workloads, request) && !request.grpc && given[i]?.status === undefined
      ? { ...request, shallow: "a health check" }
      : request,
  );
  return [...judged, ...(await findWebSockets(requests, copy, deps))];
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

/**
 * Follows a queue to its consumers: they get no requests, but connect to something that does.
 * @throws Error if the user has named a workload that doesn't exist
 */
function listConsumers(
  { consumers, exec }: Processed,
  calls: readonly Call[],
  reached: readonly string[],
  { workloads }: Copy,
): string[] {
  const ids = workloads.map(({ id }) => id);
  const unknown = [...(consumers ?? []), exec?.workload].find((id) => id && !ids.includes(id));
  if (unknown) {
    throw new Error(`processed: there is no workload ${unknown}; use one of ${ids.join(", ")}`);
  }
  if (consumers) return consumers;
  return ids.filter(
    (id) =>
      !reached.includes(id) && calls.some(({ from, to }) => from === id && reached.includes(to)),
  );
}

/**
 * Calibrates the load and runs the control, and finds the workloads that the requests reach.
 * @param ownControl the control run of the user's own load, which takes the place of the requests
 * @throws Error if too many requests fail without a fault
 */
export async function learnBehavior(
  requests: Request[],
  { perSecond, processed }: Pick<CheckConfig, "perSecond" | "processed">,
  copy: Copy,
  deps: LearnDeps,
  ownControl?: Baseline,
): Promise<Omit<Behavior, "stores">> {
  const { recorder } = deps;
  const baseline =
    requests.length > 0
      ? await calibrate(perSecond, createLoad(requests, copy.placement, deps))
      : (ownControl ?? { perSecond: 0, requests: 0, failures: [], medianMs: 0 });
  const calls = listCalls(copy, recorder);
  const entries = ownControl ? listEntered(copy, recorder) : listBackends(requests, copy);
  if (ownControl && entries.length === 0) {
    throw new Error("the load has connected to no Service of the application");
  }
  const reached = listReached(entries, calls);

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
    consumers: processed ? listConsumers(processed, calls, reached, copy) : [],
  };
}

/**
 * Finds out which of the new version's requests the old version serves too, and runs its control.
 * @throws Error if it serves none of them, or too many fail without a fault
 */
export async function learnOldBehavior(
  behavior: Behavior,
  copy: Copy,
  deps: LearnDeps,
): Promise<Behavior> {
  if (behavior.requests.length === 0) return behavior;
  await waitForProxies(deps);
  const tried = await Promise.allSettled(
    behavior.requests.map((request) => tryRequest(request, copy.placement, deps)),
  );
  deps.signal.throwIfAborted();
  const requests = tried.filter((each) => each.status === "fulfilled").map(({ value }) => value);
  const problems = tried
    .filter((each) => each.status === "rejected")
    .map(({ reason }) => errorMessage(reason));
  if (requests.length === 0) throw new Error(problems.join("; "));
  for (const problem of problems) deps.skip(`In the old version, ${problem}`);

  await warmUp(requests, copy, deps);
  const perSecond = (behavior.baseline.perSecond * requests.length) / behavior.requests.length;
  const baseline = await runControl(perSecond, createLoad(requests, copy.placement, deps));

  const calls = [...behavior.calls, ...listCalls(copy, deps.recorder)];
  const reached = [
    ...new Set([...behavior.reached, ...listReached(listBackends(requests, copy), calls)]),
  ];
  const distinct = new Map(calls.map((call) => [`${call.from} ${call.to}`, call]));
  return { ...behavior, requests, baseline, reached, calls: [...distinct.values()] };
}
