import { type Clock, type Logger, type Random, randomInt } from "@flotilla/base";
import packet from "dns-packet";
import { type CacheSizes, isDenial, ReplyCache } from "./cache.ts";
import type { DnsMetrics } from "./metrics.ts";
import type { Exchange, Transport } from "./upstream.ts";

const CACHE_ENTRIES = 10_000;
/**
 * A query and its reply are only cached up to this size together, so the cache holds 40 MB at most.
 */
const MAX_CACHE_ENTRY_BYTES = 4_096;
/** Total timeout for a query across all upstreams, as in CoreDNS's forward plugin. */
const QUERY_TIMEOUT_MS = 5_000;
/** How long an upstream is deprioritized after a failure. */
const UNHEALTHY_MS = 2_000;

export interface ForwarderDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  exchange: Exchange;
  metrics: Pick<DnsMetrics, "cache" | "forwarded" | "allUnhealthy">;
}

/** Receives the name of the plugin that answers a query, for the metrics. */
export interface AnsweredBy {
  plugin: string;
}

export interface ForwarderOptions {
  servers: readonly string[];
  policy: "random" | "round_robin" | "sequential";
  /** Whether upstreams are queried over TCP, even if the client used UDP. */
  forceTcp: boolean;
  /** Server name to verify for DNS over TLS. */
  tlsName?: string;
  /** Maximum number of in-flight upstream queries. Further ones are rejected. */
  maxConcurrent: number;
  /** Maximum cache TTLs for positive and negative responses. 0 disables caching. */
  cache: { successSeconds: number; denialSeconds: number };
}

/** Forwards queries to the upstreams, trying each until one responds, and caches the replies. */
export class Forwarder {
  private readonly cache: ReplyCache;
  private readonly unhealthyUntil = new Map<string, number>();
  private pending = 0;
  private readonly deps: ForwarderDeps;
  private readonly options: ForwarderOptions;
  private nextIndex = 0;

  constructor(deps: ForwarderDeps, options: ForwarderOptions) {
    this.deps = deps;
    this.options = options;
    this.cache = new ReplyCache(deps.clock, CACHE_ENTRIES);
  }

  cacheSizes(): CacheSizes {
    return this.cache.sizes();
  }

  /**
   * Resolves to the upstream's reply, unchanged except for its ID, or to undefined if no upstream
   * responded.
   */
  async forward(
    query: Buffer,
    transport: Transport,
    answeredBy: AnsweredBy = { plugin: "" },
  ): Promise<Buffer | undefined> {
    const key = `${transport} ${query.toString("latin1", 2)}`;
    const cached = this.cache.get(key);
    const { cache } = this.deps.metrics;
    if (cached) {
      answeredBy.plugin = "cache";
      cache.hit(isDenial(cached));
      return withId(cached, query);
    }
    answeredBy.plugin = "forward";
    cache.miss();
    if (this.options.servers.length === 0 || this.pending >= this.options.maxConcurrent) {
      return undefined;
    }
    this.pending++;
    try {
      const reply = await this.queryUpstreams(query, this.options.forceTcp ? "tcp" : transport);
      if (reply && query.length + reply.length <= MAX_CACHE_ENTRY_BYTES) {
        this.cache.put(key, reply, Math.min(this.maxTtlSeconds(reply) * 1000, ttlOfMs(reply)));
      }
      return reply && withId(reply, query);
    } finally {
      this.pending--;
    }
  }

  private maxTtlSeconds(reply: Buffer): number {
    const { successSeconds, denialSeconds } = this.options.cache;
    const answers = reply.readUInt16BE(6);
    return answers > 0 ? successSeconds : denialSeconds;
  }

  private async queryUpstreams(query: Buffer, transport: Transport): Promise<Buffer | undefined> {
    const deadlineMs = this.deps.clock.monotonic() + QUERY_TIMEOUT_MS;

    // A random ID per query makes replies hard to spoof.
    const sent = Buffer.from(query);
    sent.writeUInt16BE(randomInt(this.deps.random, 65_536), 0);
    if (this.options.servers.every((server) => this.isUnhealthy(server))) {
      this.deps.metrics.allUnhealthy.inc();
    }

    for (let round = 0; round < 2; round++) {
      for (const server of this.order()) {
        const leftMs = deadlineMs - this.deps.clock.monotonic();
        if (leftMs <= 0) return undefined;

        const startMs = this.deps.clock.monotonic();
        try {
          const reply = await this.deps.exchange(
            server,
            sent,
            transport,
            leftMs,
            this.options.tlsName,
          );

          this.deps.metrics.forwarded(
            server,
            readRcode(reply),
            (this.deps.clock.monotonic() - startMs) / 1000,
          );
          this.unhealthyUntil.delete(server);
          return reply;
        } catch (error) {
          this.unhealthyUntil.set(server, this.deps.clock.monotonic() + UNHEALTHY_MS);
          this.deps.log.debug("upstream failed", { server, error });
        }
      }
    }

    return undefined;
  }

  private isUnhealthy(server: string): boolean {
    return (this.unhealthyUntil.get(server) ?? 0) > this.deps.clock.monotonic();
  }

  private order(): string[] {
    const unhealthy = (server: string) => Number(this.isUnhealthy(server));
    const { servers, policy } = this.options;
    const first =
      policy === "sequential"
        ? 0
        : policy === "random"
          ? randomInt(this.deps.random, servers.length)
          : this.nextIndex++ % servers.length;
    return [...servers.slice(first), ...servers.slice(0, first)].sort(
      (a, b) => unhealthy(a) - unhealthy(b),
    );
  }
}

function withId(reply: Buffer, query: Buffer): Buffer {
  const copy = Buffer.from(reply);
  query.copy(copy, 0, 0, 2);
  return copy;
}

const readRcode = (reply: Buffer): string =>
  ["NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED"][reply.readUInt8(3) & 15] ??
  "other";

/**
 * Returns how long a reply may be cached: its smallest TTL, or the SOA minimum for negative answers
 * (RFC 2308). Errors and truncated replies aren't cached.
 */
function ttlOfMs(reply: Buffer): number {
  try {
    const message = packet.decode(reply) as packet.DecodedPacket & {
      rcode?: string;
      flag_tc?: boolean;
    };
    if (message.flag_tc || (message.rcode !== "NOERROR" && message.rcode !== "NXDOMAIN")) return 0;
    const records = [...(message.answers ?? []), ...(message.authorities ?? [])] as {
      ttl?: number;
      type: string;
      data?: { minimum?: number };
    }[];
    if (records.length === 0) return 0;
    const ttls = records.map((r) =>
      Math.min(r.ttl ?? 0, r.type === "SOA" ? (r.data?.minimum ?? 0) : Number.POSITIVE_INFINITY),
    );
    return Math.min(...ttls) * 1000;
  } catch {
    return 0; // a reply that can't be decoded is passed on, but not cached
  }
}
