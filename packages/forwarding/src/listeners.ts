import { Backoff, type Clock, type Logger, type Random, type Timer } from "@flotilla/base";
import { Balancer, type BalancerOptions } from "./balancer.ts";
import { allBackends, type Rule } from "./rule.ts";
import type { Listening, Sockets } from "./types.ts";

type State =
  | { at: "idle" } // without endpoints nothing listens, so the kernel refuses connections, like REJECT in iptables
  | { at: "opening" }
  | { at: "listening"; socket: Listening }
  | { at: "waiting"; timer: Timer };

interface Entry {
  rule: Rule;
  balancer: Balancer;
  state: State;
}

const RETRY = { initialMs: 200, maxMs: 5_000 };

/**
 * Owns the listening sockets and reconciles them with the rules. Invariants:
 * 1. There is at most one socket per key.
 * 2. A key without a rule or without backends has no socket.
 * 3. A failed bind is retried with backoff until the rule is removed.
 */
export class Listeners {
  private readonly entries = new Map<string, Entry>();
  private readonly backoff: Backoff;
  private readonly sockets: Sockets;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly deps: BalancerOptions;

  constructor(
    sockets: Sockets,
    deps: { clock: Clock; random: Random; log: Logger } & BalancerOptions,
  ) {
    this.deps = deps;
    this.sockets = sockets;
    this.clock = deps.clock;
    this.log = deps.log;
    this.backoff = new Backoff(RETRY, deps.random);
  }

  /** Returns the keys of the rules with an open socket. */
  listening(): string[] {
    return [...this.entries].filter(([, e]) => e.state.at === "listening").map(([key]) => key);
  }

  /**
   * Yields how many connections or UDP flows each rule has forwarded to each of its backends, if
   * any.
   */
  *connections(): Generator<{ service: string; endpoint: string; count: number }> {
    for (const { rule, balancer } of this.entries.values()) {
      for (const [endpoint, count] of balancer.connections) {
        yield { service: rule.service, endpoint, count };
      }
    }
  }

  sync(rules: ReadonlyMap<string, Rule>): void {
    for (const [key, entry] of this.entries) {
      if (rules.has(key)) continue;
      this.close(entry);
      this.entries.delete(key);
      this.backoff.reset(key);
    }
    for (const [key, rule] of rules) this.syncOne(key, rule);
  }

  closeAll(): void {
    this.sync(new Map());
  }

  private syncOne(key: string, rule: Rule): void {
    let entry = this.entries.get(key);
    if (!entry) {
      entry = {
        rule,
        balancer: new Balancer(this.clock, rule.protocol, this.deps),
        state: { at: "idle" },
      };
      this.entries.set(key, entry);
    }
    entry.rule = rule;
    entry.balancer.update(rule);
    if (allBackends(rule).length === 0) {
      this.close(entry);
    } else if (entry.state.at === "idle") {
      this.open(key, entry);
    }
    if (entry.state.at === "listening") entry.state.socket.changed();
  }

  private open(key: string, entry: Entry): void {
    const opening: State = { at: "opening" };
    entry.state = opening;
    this.sockets
      .listen(entry.rule.protocol, entry.rule.address, entry.rule.port, entry.balancer)
      .then(
        (socket) => {
          // The rule was removed while the socket was being opened.
          if (entry.state !== opening) return socket.close();
          entry.state = { at: "listening", socket };
          this.backoff.reset(key);
          this.log.debug("listening", { rule: key, service: entry.rule.service });
        },
        (error: NodeJS.ErrnoException) => {
          if (entry.state !== opening) return;

          const delayMs = this.backoff.next(key);
          if (this.backoff.failures(key) <= 1) {
            this.log.warn("could not listen, will retry", {
              rule: key,
              service: entry.rule.service,
              code: error.code,
            });
          }

          const timer = this.clock.setTimeout(() => this.open(key, entry), delayMs);
          entry.state = { at: "waiting", timer };
        },
      );
  }

  private close(entry: Entry): void {
    if (entry.state.at === "listening") entry.state.socket.close();
    if (entry.state.at === "waiting") entry.state.timer.cancel();
    entry.state = { at: "idle" };
  }
}
