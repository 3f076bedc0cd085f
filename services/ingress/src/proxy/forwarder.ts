import { PassThrough, type Readable, Transform } from "node:stream";
import type { Clock, Random } from "@flotilla/base";
import { rewritePath, withoutHeaders } from "../routing/change.ts";
import type { Backend, Protocol, Target } from "../routing/route.ts";
import type { Balancer } from "./balancer.ts";
import type { Call, LocalResponse } from "./call.ts";
import { getCookie, getHeader } from "./call.ts";
import { chooseBackend, stickyCookie, stickyValue } from "./choose.ts";
import { hasBody, isHopByHop } from "./messages.ts";
import { podHeaders } from "./pod-headers.ts";
import { AttemptError, type Inbound, type Outbound, type Transport } from "./transport.ts";

export interface ForwarderDeps {
  clock: Clock;
  random: Random;
  balancer: Balancer;
  transports: Readonly<Record<Protocol, Transport>>;
}

/** A pod's response, with upstream details for the access log. */
export interface Forwarded {
  inbound: Inbound;
  target: Target;
  address: string;
  tookMs: number;
}

type Message = Pick<Outbound, "method" | "path" | "headers" | "body" | "upgrade">;

/** Tries at most this many pods for a request. */
const TRIES = 3;
/** A mirrored request is dropped once this much of its body is buffered. */
const MIRROR_BUFFER_BYTES = 1 << 20;

export const TOO_LARGE: LocalResponse = {
  code: 413,
  body: "The body is larger than allowed. For an Ingress, the annotation nginx.ingress.kubernetes.io/proxy-body-size raises the limit.",
};

/** Sends requests to pods. */
export class Forwarder {
  private readonly deps: ForwarderDeps;

  constructor(deps: ForwarderDeps) {
    this.deps = deps;
  }

  /**
   * Proxies a request. Returns a `LocalResponse` if no pod responded.
   * @param abortController aborts when the client disconnects; aborting it cancels the request
   */
  async forward(
    call: Call,
    upgrade: string | undefined,
    abortController: AbortController,
  ): Promise<Forwarded | LocalResponse> {
    const { rule, request } = call;
    const { limits } = rule;
    const backend = this.withPods(chooseBackend(call, this.deps.random), call);
    if (!backend?.target) return { code: rule.noTargetCode };
    const length = Number(request.headers["content-length"] ?? 0);
    if (limits.bodyBytes > 0 && length > limits.bodyBytes) return TOO_LARGE;
    const limited =
      hasBody(request) && limits.bodyBytes > 0 && length === 0
        ? new BodyLimit(limits.bodyBytes, () => abortController.abort())
        : undefined;
    const message = {
      method: request.method ?? "GET",
      path: rewritePath(rule.rewrite, call.url, call.path, call.match),
      headers: podHeaders(call, backend),
      body: hasBody(request) ? (limited ? request.pipe(limited) : request) : undefined,
      upgrade,
    };
    const response = await this.send(call, backend, message, abortController);
    return "code" in response && limited?.exceeded ? TOO_LARGE : response;
  }

  /**
   * Fetches a custom error page from the default backend. Returns undefined if that has no
   * endpoints.
   */
  async errorPage(
    call: Call,
    code: number,
    abortController: AbortController,
  ): Promise<Forwarded | LocalResponse | undefined> {
    const { request } = call;
    const backend = errorBackend(call, code);
    if (!backend?.target || !this.deps.balancer.has(backend.target)) return undefined;
    request.unpipe();
    // some of the body may already have gone to the pod, so the default backend gets none
    request.resume();
    const headers = withoutHeaders(
      podHeaders(call, backend),
      (name) => isHopByHop(name) || name === "content-length",
    );
    return this.send(
      call,
      backend,
      { method: request.method === "HEAD" ? "HEAD" : "GET", path: "/", headers, body: undefined },
      abortController,
    );
  }

  /** Returns the backend, or the default one if it has no pods. */
  private withPods(backend: Backend | undefined, call: Call): Backend | undefined {
    const { balancer } = this.deps;
    if (!call.rule.defaultBackend || (backend?.target && balancer.has(backend.target))) {
      return backend;
    }
    const fallback = errorBackend(call, 503);
    return fallback?.target && balancer.has(fallback.target) ? fallback : backend;
  }

  /** Tries a backend's pods until one responds. */
  private async send(
    call: Call,
    backend: Backend,
    message: Message,
    abortController: AbortController,
  ): Promise<Forwarded | LocalResponse> {
    const { clock, balancer } = this.deps;
    const { rule, request } = call;
    const { limits } = rule;
    const { target } = backend;
    if (!target) return { code: rule.noTargetCode };
    // The default backend must not change the cookie, which would move the client to another pod.
    const affinity = target === rule.defaultBackend?.target ? undefined : rule.affinity;
    const cookie = affinity && getCookie(request, affinity.cookie);
    const addresses = balancer.order(
      target,
      cookie ? (address) => stickyValue(address) === cookie : undefined,
    );
    if (addresses.length === 0) return { code: 503 };

    const overall = new Deadline(clock, limits.requestMs, abortController.signal);
    const common = {
      ...message,
      protocol: target.protocol,
      connectMs: limits.connectMs,
      readMs: limits.readMs,
    };
    this.mirror(call, common);
    const startMs = clock.monotonic();
    let response: LocalResponse = { code: 502 };
    for (const address of addresses.slice(0, TRIES)) {
      const attempt = new Deadline(clock, limits.attemptMs, overall.signal);
      const end = () => {
        attempt.cancel();
        overall.cancel();
      };
      try {
        const inbound = await this.deps.transports[target.protocol].send({
          ...common,
          address,
          signal: attempt.signal,
        });
        if (inbound.upgraded) {
          end();
        } else {
          inbound.body.once("close", end);
        }
        const sticky = affinity && stickyCookie(affinity, call, address);
        if (sticky) call.extraHeaders.push("Set-Cookie", sticky);
        call.backendHeaders = backend.responseHeaders;
        return { inbound, target, address, tookMs: clock.monotonic() - startMs };
      } catch (error) {
        attempt.cancel();
        if (!(error instanceof AttemptError)) throw error;
        if (error.retryable) balancer.failed(address);
        response = { code: error.timedOut ? 504 : 502 };
        if (!error.retryable || overall.signal.aborted) break;
      }
    }
    overall.cancel();
    return response;
  }

  /** Sends copies of a request to the rule's mirrors and discards their responses. */
  private mirror(call: Call, common: Omit<Outbound, "address" | "signal">): void {
    const { random, balancer, transports } = this.deps;
    for (const { target, probability } of call.rule.mirrors ?? []) {
      const [address] = balancer.order(target);
      if (address === undefined || random.next() >= probability) continue;
      const body = common.body && copyBody(common.body);
      const outbound = {
        ...common,
        protocol: target.protocol,
        address,
        body,
        upgrade: undefined,
        signal: new AbortController().signal,
      };
      transports[target.protocol].send(outbound).then(
        (inbound) => inbound.body.on("error", () => {}).resume(),
        () => body?.destroy(),
      );
    }
  }
}

/** Returns the rule's default backend, with ingress-nginx's headers that describe the error. */
function errorBackend(
  { rule: { defaultBackend }, request, url }: Call,
  code: number,
): Backend | undefined {
  if (!defaultBackend) return undefined;
  const { target, headers: backendInfo } = defaultBackend;
  const errorHeaders = [
    ["X-Code", String(code)],
    ["X-Format", getHeader(request, "accept") ?? ""],
    ["X-Original-URI", `${url.path}${url.search}`],
  ] as const;
  return { weight: 1, target, requestHeaders: { set: [...errorHeaders, ...backendInfo] } };
}

function copyBody(body: Readable): PassThrough {
  const copy = new PassThrough();
  copy.on("error", () => {});
  // A listener would make the body flow at once. It must wait until a pod is connected.
  body.pause();
  body.on("data", (chunk: Buffer) => {
    if (copy.writableLength < MIRROR_BUFFER_BYTES && !copy.destroyed) {
      copy.write(chunk);
    } else {
      copy.destroy();
    }
  });
  body.on("end", () => copy.end());
  return copy;
}

/** Streams a body of unknown length, and fails once it exceeds the limit. */
class BodyLimit extends Transform {
  exceeded = false;
  private leftBytes: number;

  constructor(limitBytes: number, onExceeded: () => void) {
    super();
    this.leftBytes = limitBytes;
    this.on("error", onExceeded);
  }

  override _transform(
    chunk: Buffer,
    _encoding: string,
    done: (error?: Error, chunk?: Buffer) => void,
  ): void {
    this.leftBytes -= chunk.length;
    this.exceeded = this.leftBytes < 0;
    if (this.exceeded) {
      done(new Error("the body is too large"));
    } else {
      done(undefined, chunk);
    }
  }
}

/** A signal that aborts with its parent, or after a timeout. */
class Deadline {
  readonly signal: AbortSignal;
  readonly cancel: () => void;

  constructor(clock: Clock, limitMs: number | undefined, parent: AbortSignal) {
    if (limitMs === undefined) {
      this.signal = parent;
      this.cancel = () => {};
      return;
    }
    const controller = new AbortController();
    const abort = () => controller.abort();
    const timer = clock.setTimeout(abort, limitMs);
    parent.addEventListener("abort", abort, { once: true });
    this.signal = controller.signal;
    this.cancel = () => {
      timer.cancel();
      parent.removeEventListener("abort", abort);
    };
  }
}
