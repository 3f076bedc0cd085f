import { type Clock, jitter, type Random, sleep } from "@flotilla/base";
import type { ClientConfig } from "@flotilla/client/kubeconfig.ts";
import type { HttpTransport } from "@flotilla/client/rest/http-transport.ts";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import type { Sink } from "./backend.ts";
import type { AuditEvent } from "./event.ts";

export interface WebhookOptions {
  /** Time before the first retry. Each further retry waits 1.5 times as long as the one before. */
  backoffMs: number;
}

/** Address and credentials of the webhook that receives the events. */
export type WebhookTarget = Pick<ClientConfig, "server" | "tls"> & {
  token: () => string | undefined;
};

const MAX_ATTEMPTS = 5;
const BACKOFF_FACTOR = 1.5;
const BACKOFF_JITTER = 0.2;
const MAX_POST_MS = 30_000;
/** Time that the last requests have to finish when the sink is closed. */
const MAX_CLOSE_MS = 5_000;

/**
 * Posts events as an EventList of audit.k8s.io/v1. Failed requests are retried a few times, since
 * their events would be lost.
 */
export class WebhookSink implements Sink {
  readonly name = "webhook";
  private readonly clock: Clock;
  private readonly random: Random;
  private readonly target: WebhookTarget;
  private readonly options: WebhookOptions;
  private readonly closing = new AbortController();
  private readonly abortRequests = new AbortController();
  private readonly posting = new Set<Promise<void>>();
  private http: HttpTransport | undefined;

  constructor(
    deps: { clock: Clock; random: Random },
    target: WebhookTarget,
    options: WebhookOptions,
  ) {
    this.clock = deps.clock;
    this.random = deps.random;
    this.target = target;
    this.options = options;
  }

  async write(events: readonly AuditEvent[]): Promise<void> {
    const body = Buffer.from(
      JSON.stringify({
        kind: "EventList",
        apiVersion: "audit.k8s.io/v1",
        metadata: {},
        items: events,
      }),
    );
    const posted = this.postWithRetry(body).finally(() => this.posting.delete(posted));
    this.posting.add(posted);
    return posted;
  }

  async close(): Promise<void> {
    this.closing.abort();
    await Promise.race([
      Promise.allSettled(this.posting),
      sleep(this.clock, MAX_CLOSE_MS, this.abortRequests.signal),
    ]);
    this.abortRequests.abort();
    this.http?.close();
  }

  private async postWithRetry(body: Buffer): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      const last = attempt >= MAX_ATTEMPTS || this.closing.signal.aborted;
      try {
        return await this.post(body);
      } catch (error) {
        if (last) throw error;
      }
      const waitMs = this.options.backoffMs * BACKOFF_FACTOR ** (attempt - 1);
      await sleep(this.clock, jitter(this.random, waitMs, BACKOFF_JITTER), this.closing.signal);
    }
  }

  private async post(body: Buffer): Promise<void> {
    const { server, tls, token } = this.target;
    this.http ??= createNodeHttp(server, tls);
    const bearer = token();
    const headers = {
      "content-type": "application/json",
      ...(bearer === undefined ? {} : { authorization: `Bearer ${bearer}` }),
    };
    const { status, body: responseBody } = await this.http.request({
      method: "POST",
      path: "",
      headers,
      body,
      timeoutMs: MAX_POST_MS,
      signal: this.abortRequests.signal,
    });
    for await (const _ of responseBody);
    if (status < 200 || status > 299) throw new Error(`the server returned ${status}`);
  }
}
