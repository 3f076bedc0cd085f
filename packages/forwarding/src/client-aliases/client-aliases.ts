import {
  type Clock,
  getIpFamily,
  type IpRange,
  type Logger,
  mustParseCidr,
  parseIp,
  rangeIncludes,
} from "@flotilla/base";
import type { SourceAddresses } from "../types.ts";
import { ALIASES, getAlias, getAliasRange } from "./aliases.ts";
import { buildTableScript, type Exceptions } from "./table.ts";

interface ClientAliasesDeps {
  clock: Clock;
  log: Logger;
  /** Runs an nft script. */
  nft(script: string): Promise<void>;
  /** Adds a local route for a CIDR. */
  makeLocal(range: string): Promise<void>;
}

interface Config {
  /** Client CIDRs whose SNAT rules are installed up front, so their connections never wait. */
  ranges?: readonly string[];
  /** Matches the connections that are masqueraded instead. */
  exceptions?(): Exceptions;
}

type Done = (address: string | undefined) => void;

/**
 * Maximum number of clients. At the limit the table is cleared, and clients are added again when
 * they connect.
 */
const MAX_CLIENTS = 4_096;
/** The rules are resynced after this time, in case they were flushed or the last write failed. */
const REFRESH_MS = 60_000;

/**
 * Preserves the client's source IP. A process can't connect from a nonlocal address, so each client
 * gets a local alias, which the kernel SNATs to the client IP:
 *
 *   client 10.244.1.5
 *     ──▶ this process, which connects from 250.244.1.5
 *     ──▶ kernel
 *     ──▶ endpoint, which sees 10.244.1.5
 *
 * The endpoint's responses must be routed through this node, where the kernel reverses the
 * translation.
 *
 * Invariant: a client is in `aliases` only while the kernel has a rule for its alias.
 */
export class ClientAliases implements SourceAddresses {
  private readonly deps: ClientAliasesDeps;
  private readonly config: Config;
  private readonly ranges: readonly IpRange[];
  /**
   * Aliases by client IP. Undefined for clients without one, whose connections use the node's
   * address.
   */
  private readonly aliases = new Map<string, string | undefined>();
  private waiting: { client: string; done: Done }[] = [];
  /** The outcome of the last write of the rules, or "new" before the first one. */
  private state: "new" | "works" | "fails" = "new";
  private writing = false;
  /** Whether something changed during the current write, so that another one is needed. */
  private dirty = false;
  private writtenMs = Number.NEGATIVE_INFINITY;

  constructor(deps: ClientAliasesDeps, config: Config = {}) {
    this.deps = deps;
    this.config = config;
    this.ranges = (config.ranges ?? []).map((range) => mustParseCidr(range));
  }

  /** Calls `done` with the client's alias. If that needs a new rule, it is written first. */
  of(client: string, done: Done): void {
    if (this.deps.clock.monotonic() - this.writtenMs >= REFRESH_MS) void this.write();
    if (this.state === "fails") return done(undefined);
    if (this.aliases.has(client)) return done(this.aliases.get(client));
    const alias = getAlias(client);
    if (this.state === "works" && (!alias || this.inRanges(client))) {
      this.aliases.set(client, alias);
      return done(alias);
    }
    this.waiting.push({ client, done });
    void this.write();
  }

  /** Rewrites the nftables rules, adding the waiting clients. */
  async write(): Promise<void> {
    this.dirty = true;
    if (this.writing) return;
    this.writing = true;
    while (this.dirty) {
      this.dirty = false;
      const waiting = this.waiting.splice(0);
      if (this.aliases.size >= MAX_CLIENTS) this.aliases.clear();
      const next = new Map(this.aliases);
      for (const { client } of waiting) {
        if (!next.has(client)) next.set(client, this.choose(client, next));
      }
      await this.apply(next);
      if (this.state === "works") {
        for (const [client, alias] of next) this.aliases.set(client, alias);
      } else {
        waiting.push(...this.waiting.splice(0));
        this.dirty = false; // a retry would fail, too
      }
      for (const { client, done } of waiting) done(this.aliases.get(client));
    }
    this.writing = false;
  }

  private async apply(aliases: ReadonlyMap<string, string | undefined>): Promise<void> {
    const { clock, log, nft, makeLocal } = this.deps;
    this.writtenMs = clock.monotonic();

    const clients: [alias: string, client: string][] = [];
    for (const [client, alias] of aliases) {
      if (alias && !this.inRanges(client)) clients.push([alias, client]);
    }
    const families = new Set(
      [...(this.config.ranges ?? []), ...clients.map(([alias]) => alias)].map(getIpFamily),
    );

    try {
      for (const family of families) await makeLocal(ALIASES[family]);
      const translation = {
        ranges: this.ranges,
        clients,
        exceptions: this.config.exceptions?.() ?? { IPv4: [], IPv6: [] },
      };
      if (families.size > 0) {
        await nft([...families].map((family) => buildTableScript(family, translation)).join(""));
      }
      this.state = "works";
    } catch (error) {
      if (this.state !== "fails") {
        log.warn("cannot preserve client IPs, endpoints will see the node's address", {
          error: (error as Error).message,
        });
      }
      this.state = "fails";
    }
  }

  /**
   * Picks the alias of a client outside the configured CIDRs. Returns undefined in the rare case of
   * a collision.
   */
  private choose(
    client: string,
    others: ReadonlyMap<string, string | undefined>,
  ): string | undefined {
    const alias = getAlias(client);
    if (this.inRanges(client) || !alias) return alias;
    const address = parseIp(alias);
    if (!address) return undefined;
    const taken =
      this.ranges.some((range) => rangeIncludes(getAliasRange(range), address)) ||
      [...others.values()].includes(alias);
    return taken ? undefined : alias;
  }

  private inRanges(client: string): boolean {
    const address = parseIp(client);
    return address !== undefined && this.ranges.some((range) => rangeIncludes(range, address));
  }
}
