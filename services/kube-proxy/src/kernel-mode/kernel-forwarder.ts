import type { Clock, IpFamily, Logger, Timer } from "@flotilla/base";
import { allBackends, type Rule } from "@flotilla/forwarding";
import type { Progress } from "../mode.ts";
import type { Ruleset } from "../nft/ruleset.ts";
import { change } from "../nft/script.ts";
import { EndpointNumbers } from "./endpoint-numbers.ts";
import { endpointId, type NetworkConfig, render } from "./render.ts";

export interface KernelForwarderDeps {
  clock: Clock;
  log: Logger;
  /** Runs an nft script. Rejects with nft's error message. */
  nft(script: string): Promise<void>;
  /**
   * Clears a Service's stale UDP conntrack entries for these endpoints ("ip:port"), so that clients
   * get another one.
   */
  clearConntrackEntries(rule: Rule, endpoints: readonly string[]): Promise<void>;
  /** Returns the node's IP families. */
  families(): IpFamily[];
  /** Returns the other inputs of the rules. */
  networkConfig(): Omit<NetworkConfig, "families">;
}

const RETRY_MS = 1_000;

/**
 * Syncs the proxy's rules to nftables. At most one nft runs at a time, and each run is one
 * transaction. The rules persist when kube-proxy exits, so Services keep working during a restart.
 * A full resync only happens after a failure, because it resets session affinity.
 */
export class KernelForwarder {
  private readonly deps: KernelForwarderDeps;
  private readonly numbers = new EndpointNumbers();
  private desired: ReadonlyMap<string, Rule> | undefined;
  /** The callback that came with the newest rules. */
  private onApplied: (() => void) | undefined;
  /** The current kernel state, or undefined if it is unknown. */
  private applied: { rules: ReadonlyMap<string, Rule>; ruleset: Ruleset } | undefined;
  /**
   * The last rules written successfully. UDP conntrack entries still reflect them after a later
   * write has failed.
   */
  private written: ReadonlyMap<string, Rule> | undefined;
  private lastUpdatedMs: number;
  /** Monotonic time since which rules have been pending without a successful write. */
  private waitingSinceMs: number | undefined;
  private running: Promise<void> | undefined;
  private retry: Timer | undefined;

  constructor(deps: KernelForwarderDeps) {
    this.deps = deps;
    this.lastUpdatedMs = deps.clock.now();
  }

  listening(): string[] {
    return [...(this.applied?.rules ?? [])].flatMap(([key, rule]) =>
      allBackends(rule).length > 0 ? [key] : [],
    );
  }

  progress(): Progress {
    const nowMs = this.deps.clock.monotonic();
    return { lastUpdatedMs: this.lastUpdatedMs, waitingMs: nowMs - (this.waitingSinceMs ?? nowMs) };
  }

  sync(rules: ReadonlyMap<string, Rule>, onApplied?: () => void): void {
    this.desired = rules;
    this.onApplied = onApplied;
    this.waitingSinceMs ??= this.deps.clock.monotonic();
    this.retry?.cancel();
    this.running ??= this.write().finally(() => {
      this.running = undefined;
    });
  }

  closeAll(): void {
    this.retry?.cancel();
  }

  private async write(): Promise<void> {
    const { clock, log, nft, families, networkConfig } = this.deps;
    while (this.desired) {
      const { desired: rules, onApplied } = this;
      this.desired = undefined;

      const ruleset = render(rules.values(), this.numbers, {
        families: families(),
        ...networkConfig(),
      });
      const script = change(this.applied?.ruleset, ruleset);
      const before = this.written;

      try {
        if (script) await nft(script);
        this.applied = { rules, ruleset };
        this.written = rules;
        this.lastUpdatedMs = clock.now();
        onApplied?.();

        // Each success counts, since a busy node may always have newer rules pending.
        this.waitingSinceMs = this.desired ? clock.monotonic() : undefined;
        this.numbers.keep(
          new Set(
            [...rules.values()].flatMap((rule) =>
              allBackends(rule).map((backend) => endpointId(rule, backend)),
            ),
          ),
        );
        for (const [key, rule] of before ?? []) await this.clearStaleFlows(rule, rules.get(key));
      } catch (error) {
        log.error("could not write the rules for Services, will retry", {
          error: (error as Error).message,
        });
        this.applied = undefined;
        const latest = this.desired ?? rules;
        this.retry = clock.setTimeout(() => this.sync(latest, this.onApplied), RETRY_MS);
        return;
      }
    }
  }

  /**
   * A UDP conntrack entry lives as long as its client keeps sending, so stale ones must be deleted.
   */
  private async clearStaleFlows(rule: Rule, next: Rule | undefined): Promise<void> {
    if (rule.protocol !== "UDP" || rule === next) return;
    const existing = next ? mayHaveClients(next) : [];
    const stale = mayHaveClients(rule).filter((backend) => !existing.includes(backend));
    if (stale.length > 0) await this.deps.clearConntrackEntries(rule, stale);
  }
}

const mayHaveClients = (rule: Rule): string[] => [
  ...new Set([...allBackends(rule), ...(rule.serving ?? [])]),
];
