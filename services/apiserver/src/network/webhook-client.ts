import { type Agent, request as httpsRequest } from "node:https";
import { isIP } from "node:net";
import {
  type Clock,
  formatDuration,
  joinHostPort,
  readJson,
  type Tracer,
  toGoMessage,
} from "@flotilla/base";
import { trustOptions } from "../tls/ca-bundle.ts";
import { ExtensionAgent } from "../tls/extension-agent.ts";
import type { Address, ServiceResolver } from "./service-resolver.ts";

/** The address of a webhook, as in the clientConfig of admission and conversion configurations. */
export interface WebhookTarget {
  url?: string;
  service?: { namespace: string; name: string; path?: string; port?: number };
  /** Base64-encoded PEM CA bundle. Defaults to the system's root CAs. */
  caBundle?: string;
}

/** Limit for the size of a response. Regular responses are much smaller. */
const MAX_RESPONSE_BYTES = 10 * 1024 * 1024;
/** How many idle connections per webhook are kept for later calls. */
const MAX_IDLE_CONNECTIONS = 16;
/**
 * Maximum number of connection pools, one per host and CA. Old ones are evicted, since
 * configurations change over time.
 */
const MAX_AGENTS = 200;

export class WebhookError extends Error {
  override name = "WebhookError";
  /** Whether the webhook was too slow, wasn't reached, or sent an invalid response. */
  readonly kind: "timeout" | "connection" | "response";

  constructor(
    kind: "timeout" | "connection" | "response",
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.kind = kind;
  }
}

type Failure = WebhookError["kind"];

interface Exchange {
  target: WebhookTarget;
  url: URL;
  address: Address;
  body: string;
  /** The monotonic time at which the call fails. A retry doesn't extend it. */
  deadlineMs: number;
  signal: AbortSignal | undefined;
  fail(kind: Failure, why: string): WebhookError;
}

/** Posts JSON to webhooks over TLS, with a connection pool for each webhook. */
export class WebhookClient {
  private readonly resolveService: ServiceResolver;
  private readonly clock: Clock;
  private readonly tracer: Tracer | undefined;
  private readonly agents = new Map<string, Agent>();

  constructor(resolveService: ServiceResolver, clock: Clock, tracer?: Tracer) {
    this.resolveService = resolveService;
    this.clock = clock;
    this.tracer = tracer;
  }

  /**
   * Returns the response, parsed from JSON.
   * @throws WebhookError with the messages of Go's HTTP client
   */
  async post(
    target: WebhookTarget,
    body: object,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<unknown> {
    const displayText = urlText(target, timeoutMs);
    const url = new URL(displayText);
    const fail = (kind: Failure, why: string) =>
      new WebhookError(kind, `failed to call webhook: Post "${displayText}": ${why}`);

    let address: Address;
    try {
      address = target.service
        ? this.resolveService({ port: 443, ...target.service })
        : { host: url.hostname.replace(/^\[|\]$/g, ""), port: Number(url.port || 443) };
    } catch (error) {
      throw fail("connection", (error as Error).message);
    }

    const { status, text } = await this.exchange({
      target,
      url,
      address,
      body: JSON.stringify(body),
      deadlineMs: this.clock.monotonic() + timeoutMs,
      signal,
      fail,
    });
    if (status < 200 || status > 299) {
      throw new WebhookError("response", `failed to call webhook: ${rejection(status, text)}`);
    }

    try {
      return readJson(text);
    } catch (cause) {
      // Any failure to parse, also a stack overflow, means that the response is unusable.
      throw new WebhookError("response", "failed to call webhook: the response is not valid JSON", {
        cause,
      });
    }
  }

  close(): void {
    for (const agent of this.agents.values()) agent.destroy();
    this.agents.clear();
  }

  private exchange(
    exchange: Exchange,
    { isRetry = false } = {},
  ): Promise<{ status: number; text: string }> {
    const { target, url, address, body, deadlineMs, signal, fail } = exchange;
    if (signal?.aborted) return Promise.reject(fail("timeout", "context canceled"));

    return new Promise((resolve, reject) => {
      const request = httpsRequest({
        agent: this.getAgent(target, url.hostname),
        host: address.host,
        port: address.port,
        // The connection goes to an IP address, but the certificate must be valid for the
        // service's name.
        servername: isIP(url.hostname.replace(/^\[|\]$/g, "")) ? "" : url.hostname,
        method: "POST",
        path: url.pathname + url.search,
        headers: {
          host: url.host,
          "content-type": "application/json",
          accept: "application/json",
          "content-length": Buffer.byteLength(body),
          "user-agent": "kube-apiserver-admission",
        },
      });
      const traceparent = this.tracer?.traceparent();
      if (traceparent) request.setHeader("traceparent", traceparent);

      let settled = false;
      const finish = (settle: () => void) => {
        // After an abort, the request emits another error, which is ignored.
        if (settled) return;
        settled = true;
        timer.cancel();
        signal?.removeEventListener("abort", abort);
        settle();
      };

      const stop = (error: WebhookError) => {
        finish(() => reject(error));
        request.destroy();
      };
      const abort = () => stop(fail("timeout", "context canceled"));

      const timer = this.clock.setTimeout(
        () => stop(fail("timeout", "context deadline exceeded")),
        Math.max(0, deadlineMs - this.clock.monotonic()),
      );
      signal?.addEventListener("abort", abort, { once: true });

      request.on("error", (error: NodeJS.ErrnoException) => {
        // The webhook closed an idle connection just as it was reused, so the request is retried
        // once.
        const stale = request.reusedSocket && error.code === "ECONNRESET" && !isRetry;
        finish(() =>
          stale
            ? resolve(this.exchange(exchange, { isRetry: true }))
            : reject(fail("connection", explain(error, address))),
        );
      });

      request.on("response", (response) => {
        const chunks: Buffer[] = [];
        let size = 0;

        response.on("data", (chunk: Buffer) => {
          size += chunk.length;
          if (size > MAX_RESPONSE_BYTES) {
            stop(fail("response", `the response is longer than ${MAX_RESPONSE_BYTES} bytes`));
          } else {
            chunks.push(chunk);
          }
        });
        response.on("error", (error) => finish(() => reject(fail("connection", error.message))));
        response.on("end", () =>
          finish(() =>
            resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() }),
          ),
        );
      });

      request.end(body);
    });
  }

  private getAgent({ caBundle }: WebhookTarget, host: string): Agent {
    const key = `${host}\n${caBundle ?? ""}`;
    const agent =
      this.agents.get(key) ??
      new ExtensionAgent(this.clock, {
        maxFreeSockets: MAX_IDLE_CONNECTIONS,
        ...trustOptions(caBundle),
      });
    // Move the agent to the end of the map, so that the first one is the least recently used.
    this.agents.delete(key);
    this.agents.set(key, agent);
    if (this.agents.size > MAX_AGENTS) this.evictIdle();
    return agent;
  }

  /** Drops the oldest connection pool that has no running requests. */
  private evictIdle(): void {
    for (const [key, agent] of this.agents) {
      if (Object.keys(agent.sockets).length + Object.keys(agent.requests).length > 0) continue;
      agent.destroy();
      this.agents.delete(key);
      return;
    }
  }
}

/**
 * Returns the webhook's URL for error messages. For services it contains the port even if that is
 * 443, as in upstream.
 */
function urlText({ url, service }: WebhookTarget, timeoutMs: number): string {
  const query = `timeout=${formatDuration(timeoutMs)}`;
  if (url !== undefined) return `${withCleanPath(url)}${url.includes("?") ? "&" : "?"}${query}`;
  const { namespace, name, path = "/", port = 443 } = service!;
  return `${withCleanPath(`https://${name}.${namespace}.svc:${port}/${path}`)}?${query}`;
}

/**
 * Removes repeated and trailing slashes from a URL's path, as client-go does. The URLs that envtest
 * registers have paths such as "//validate", which a server in Go would answer with a redirect.
 */
function withCleanPath(url: string): string {
  return url.replace(
    /^(https:\/\/[^/?]*)([^?]*)/,
    (_, origin, path: string) => `${origin}/${path.split("/").filter(Boolean).join("/")}`,
  );
}

/** Returns upstream's error message for a response that isn't a success. */
function rejection(status: number, text: string): string {
  const knownMessage = statusMessage(text) ?? REJECTIONS[status];
  if (knownMessage !== undefined) return knownMessage;
  const displayText = text.slice(0, 200).trim();
  if (status === 403) return displayText;
  if (status >= 500) {
    return `an error on the server (${JSON.stringify(displayText)}) has prevented the request from succeeding`;
  }
  return `the server responded with the status code ${status} but did not return more information`;
}

const REJECTIONS: Record<number, string> = {
  400: "the server rejected our request for an unknown reason",
  401: "the server has asked for the client to provide credentials",
  404: "the server could not find the requested resource",
  405: "the server does not allow this method on the requested resource",
  409: "the server reported a conflict",
  422: "the server rejected our request due to an error in our request",
  429: "the server has received too many requests and has asked us to try again later",
  503: "the server is currently unable to handle the request",
  504: "the server was unable to return a response in the time allotted, but may still be processing the request",
};

/** Returns the message of a response that is a Status. */
function statusMessage(text: string): string | undefined {
  try {
    const { kind, status, message } = readJson(text) as Record<string, unknown>;
    return kind === "Status" && status === "Failure" && typeof message === "string"
      ? message
      : undefined;
  } catch {
    // Any failure to parse, also a stack overflow, means that the response is unusable.
    return undefined;
  }
}

/** Returns the error message that Go's net package would give for a Node error. */
function explain(error: NodeJS.ErrnoException, { host, port }: Address): string {
  switch (error.code) {
    case "ECONNREFUSED":
      return `dial tcp ${joinHostPort(host, port)}: connect: connection refused`;
    case "EHOSTUNREACH":
      return `dial tcp ${joinHostPort(host, port)}: connect: no route to host`;
    case "ECONNRESET":
      return "EOF";
    default:
      return toGoMessage(error.message);
  }
}
