import { BlockList } from "node:net";
import { type Clock, deleteOldest, type Random, randomInt } from "@flotilla/base";
import { RETRY_TIMEOUTS_MS, SINGLE_TIMEOUT_MS, splitHostPort } from "./dial.ts";
import { allBackends, type Rule } from "./rule.ts";
import type { ConnectionMonitor, Gate, SourceAddresses, TrackedConnection } from "./types.ts";

/** How long an endpoint is deprioritized after it refused a connection or timed out. */
const SUSPECT_MS = 5_000;
/**
 * Maximum number of session affinity entries per listener. The least recently used one is evicted.
 */
const AFFINITY_LIMIT = 10_000;

export interface BalancerOptions {
  gate?: Gate;
  monitor?: ConnectionMonitor;
  sourceAddresses?: SourceAddresses;
  /**
   * If true, a connection falls back to other endpoints, and an endpoint that has failed is avoided
   * for a while. By default a connection gets one endpoint and fails with it, as with iptables and
   * nftables.
   */
  retry?: boolean;
  /** Chooses endpoints at random, as iptables and nftables do. By default they take turns. */
  chooseBy?: Random;
}

interface Affinity {
  backend: string;
  usedMs: number;
}

/**
 * Picks the endpoints for the clients of one listener. Invariants:
 * 1. Only current backends are returned.
 * 2. Each backend appears once in a result, so a connection tries each at most once per round.
 */
export class Balancer {
  private backends: readonly string[] = [];
  private all: readonly string[] = [];
  private serving: readonly string[] | undefined;
  private internal: { clients: BlockList; backends: readonly string[] } | undefined;
  private affinityMs: number | undefined;
  private allowed: BlockList | undefined;
  private preserveSource: BlockList | undefined;
  private cursor = 0;
  // Most services never need these maps, and a node may have thousands of services.
  private suspects: Map<string, number> | undefined;
  private sticky: Map<string, Affinity> | undefined;
  private served: Map<string, number> | undefined;
  private readonly clock: Clock;
  private readonly random: Random | undefined;
  private readonly gate: Gate | undefined;
  private readonly addresses: SourceAddresses | undefined;
  private readonly protocol: "TCP" | "UDP";
  readonly retry: boolean;
  readonly monitor: ConnectionMonitor | undefined;

  constructor(clock: Clock, protocol: "TCP" | "UDP" = "TCP", deps: BalancerOptions = {}) {
    this.clock = clock;
    this.protocol = protocol;
    this.random = deps.chooseBy;
    this.gate = deps.gate;
    this.monitor = deps.monitor;
    this.addresses = deps.sourceAddresses;
    this.retry = deps.retry ?? false;
  }

  /** The timeout of each attempt that a TCP connection gets. */
  get dialTimeoutsMs(): readonly number[] {
    return this.retry ? RETRY_TIMEOUTS_MS : SINGLE_TIMEOUT_MS;
  }

  update(
    rule: Pick<
      Rule,
      "backends" | "serving" | "internal" | "affinityMs" | "sources" | "preserveSource"
    >,
  ): void {
    const { backends, internal, affinityMs, sources, preserveSource } = rule;
    this.backends = backends;
    this.all = allBackends(rule);
    this.serving = rule.serving;
    this.internal = internal && {
      clients: toBlockList(internal.clients),
      backends: internal.backends,
    };
    this.affinityMs = affinityMs;
    this.allowed = sources && toBlockList(sources);
    this.preserveSource = this.addresses && preserveSource && toBlockList(preserveSource);
    for (const backend of this.suspects?.keys() ?? []) {
      if (!this.has(backend)) this.suspects?.delete(backend);
    }
    for (const backend of this.served?.keys() ?? []) {
      if (!this.has(backend)) this.served?.delete(backend);
    }
    if (affinityMs === undefined) this.sticky = undefined;
    for (const [client, { backend }] of this.sticky ?? []) {
      if (!this.has(backend)) this.sticky?.delete(client);
    }
  }

  /** Whether the choice depends on the client's address. */
  get needsClient(): boolean {
    return (
      this.affinityMs !== undefined ||
      (this.allowed ?? this.preserveSource ?? this.internal) !== undefined ||
      this.gate?.active === true
    );
  }

  has(backend: string): boolean {
    return this.all.includes(backend);
  }

  /**
   * Returns whether existing flows may stay on an endpoint. This is true of a terminating endpoint
   * while it is still serving.
   */
  keepsClients(backend: string): boolean {
    return this.has(backend) || this.serving?.includes(backend) === true;
  }

  /**
   * Returns the endpoints that a client may get for a new connection or UDP flow, in the order in
   * which to try them. All endpoints are chosen here.
   */
  candidates(clientIp: string): readonly string[] {
    const order = this.retry ? this.order(clientIp) : this.order(clientIp).slice(0, 1);
    const { gate } = this;
    if (!gate?.active) return order;
    // A pod may always connect to itself. If it fell back to itself when another endpoint is
    // denied, a blocked Service would appear reachable.
    const isPod = this.preserveSource !== undefined && includes(this.preserveSource, clientIp);
    const isSelfFallback = (backend: string) =>
      isPod && backend !== order[0] && splitHostPort(backend).host === clientIp;
    return order.filter(
      (backend) => gate.allows(this.protocol, clientIp, backend) && !isSelfFallback(backend),
    );
  }

  /**
   * Calls `done` with the local address from which to connect to an endpoint, or with undefined if
   * any will do.
   */
  source(clientIp: string, backend: string, done: (address: string | undefined) => void): void {
    // Hairpin: an endpoint's responses to its own address would never leave the pod.
    if (
      !this.addresses ||
      !this.preserveSource ||
      !includes(this.preserveSource, clientIp) ||
      splitHostPort(backend).host === clientIp
    ) {
      done(undefined);
    } else {
      this.addresses.of(clientIp, done);
    }
  }

  /** Tracks a new connection between a client and an endpoint. */
  opened(client: () => string, backend: string): TrackedConnection {
    return this.gate?.opened(this.protocol, client, backend) ?? { abort() {}, onClosed() {} };
  }

  private order(clientIp: string): readonly string[] {
    if (this.allowed && !includes(this.allowed, clientIp)) return [];
    const backends =
      this.internal && includes(this.internal.clients, clientIp)
        ? this.internal.backends
        : this.backends;
    const count = backends.length;
    if (count <= 1) return backends;
    const start = this.random ? randomInt(this.random, count) : this.cursor++ % count;
    let order = start === 0 ? backends : [...backends.slice(start), ...backends.slice(0, start)];
    if (this.suspects?.size) order = suspectsLast(order, this.suspects, this.clock.monotonic());
    const sticky = this.stickyBackend(clientIp);
    return sticky === undefined || !backends.includes(sticky)
      ? order
      : [sticky, ...order.filter((b) => b !== sticky)];
  }

  /** How many connections or UDP flows each current backend has accepted. */
  get connections(): Iterable<[backend: string, count: number]> {
    return this.served ?? [];
  }

  succeeded(clientIp: string, backend: string): void {
    this.served ??= new Map();
    this.served.set(backend, (this.served.get(backend) ?? 0) + 1);
    this.suspects?.delete(backend);
    if (this.affinityMs === undefined) return;
    this.sticky ??= new Map();
    this.sticky.delete(clientIp);
    this.sticky.set(clientIp, { backend, usedMs: this.clock.monotonic() });
    if (this.sticky.size > AFFINITY_LIMIT) deleteOldest(this.sticky);
  }

  failed(backend: string): void {
    if (!this.retry || !this.has(backend)) return;
    this.suspects ??= new Map();
    this.suspects.set(backend, this.clock.monotonic() + SUSPECT_MS);
  }

  private stickyBackend(clientIp: string): string | undefined {
    const entry = this.sticky?.get(clientIp);
    if (!entry || this.affinityMs === undefined) return undefined;
    if (this.clock.monotonic() - entry.usedMs < this.affinityMs) return entry.backend;
    this.sticky?.delete(clientIp);
    return undefined;
  }
}

function suspectsLast(
  order: readonly string[],
  suspects: Map<string, number>,
  nowMs: number,
): string[] {
  for (const [backend, untilMs] of suspects) if (untilMs <= nowMs) suspects.delete(backend);
  return [...order.filter((b) => !suspects.has(b)), ...order.filter((b) => suspects.has(b))];
}

const includes = (list: BlockList, ip: string): boolean =>
  list.check(ip, ip.includes(":") ? "ipv6" : "ipv4");

/** Cached because many rules share the same CIDR list. */
const blockLists = new WeakMap<readonly string[], BlockList>();

function toBlockList(cidrs: readonly string[]): BlockList {
  const known = blockLists.get(cidrs);
  if (known) return known;
  const list = new BlockList();
  blockLists.set(cidrs, list);
  for (const cidr of cidrs) {
    const [address = "", bits] = cidr.trim().split("/");
    list.addSubnet(address, Number(bits), address.includes(":") ? "ipv6" : "ipv4");
  }
  return list;
}
