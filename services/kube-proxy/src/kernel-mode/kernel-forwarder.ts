import type { Clock, IpFamily, Logger, Timer } from "@flotilla/base";
import { allBackends, type Rule } from "@flotilla/forwarding";
import type { Progress } from "../mode.ts";
import type { Ruleset } from "../nft/ruleset.ts";
import { change } from "../nft/script.ts";
import { EndpointNumbers } from "./endpoint-numbers.ts";
import { endpointId, render, type Surroundings } from "./render.ts";

export interface KernelForwarderPorts {
  clock: Clock;
  log: Logger;
  /** Runs nft with these commands. Rejects with its error message. */
  nft(script: string): Promise<void>;
  /** Lets UDP clients of a Service that talked to one of these endpoints ("ip:port") get another one. */
  forgetFlows(rule: Rule, endpoints: readonly string[]): Promise<void>;
  /** Returns the IP families that this machine has. */
  families(): IpFamily[];
  /** Returns what else the rules depend on. */
  surroundings(): Omit<Surroundings, "families">;
}

const RETRY_MS = 1_000;

/**
 * Keeps the kernel's rules level with those of the proxy. At most one nft runs at a time, and each applies its changes in one step. The
 * rules stay when kube-proxy ends, so Services work while it starts again. All rules are only written anew if a change fails, because the
 * kernel then forgets which clients have session affinity.
 */
export class KernelForwarder {
  private readonly ports: KernelForwarderPorts;
  private readonly numbers = new EndpointNumbers();
  private wanted: ReadonlyMap<string, Rule> | undefined;
  /** What the kernel has; undefined if that is unknown. */
  private applied: { rules: ReadonlyMap<string, Rule>; ruleset: Ruleset } | undefined;
  /** The last rules that were written. The kernel's UDP flows still follow them after a later change has failed. */
  private written: ReadonlyMap<string, Rule> | undefined;
  private lastUpdated_ms: number;
  /** Since when rules have been waiting without any write that succeeded, by the monotonic clock. */
  private waitingSince_ms: number | undefined;
  private running: Promise<void> | undefined;
  private retry: Timer | undefined;

  constructor(ports: KernelForwarderPorts) {
    this.ports = ports;
    this.lastUpdated_ms = ports.clock.now();
  }

  listening(): string[] {
    return [...(this.applied?.rules ?? [])].flatMap(([key, rule]) => (allBackends(rule).length > 0 ? [key] : []));
  }

  progress(): Progress {
    const now_ms = this.ports.clock.monotonic();
    return { lastUpdated_ms: this.lastUpdated_ms, waiting_ms: now_ms - (this.waitingSince_ms ?? now_ms) };
  }

  sync(rules: ReadonlyMap<string, Rule>): void {
    this.wanted = rules;
    this.waitingSince_ms ??= this.ports.clock.monotonic();
    this.retry?.cancel();
    this.running ??= this.write().finally(() => {
      this.running = undefined;
    });
  }

  closeAll(): void {
    this.retry?.cancel();
  }

  private async write(): Promise<void> {
    const { clock, log, nft, families, surroundings } = this.ports;
    while (this.wanted) {
      const rules = this.wanted;
      this.wanted = undefined;
      const ruleset = render(rules.values(), this.numbers, { families: families(), ...surroundings() });
      const script = change(this.applied?.ruleset, ruleset);
      const before = this.written;
      try {
        if (script) await nft(script);
        this.applied = { rules, ruleset };
        this.written = rules;
        this.lastUpdated_ms = clock.now();
        // Each success counts, since a busy machine may always have newer rules waiting.
        this.waitingSince_ms = this.wanted ? clock.monotonic() : undefined;
        this.numbers.keep(new Set([...rules.values()].flatMap((rule) => allBackends(rule).map((backend) => endpointId(rule, backend)))));
        for (const [key, rule] of before ?? []) await this.forget(rule, rules.get(key));
      } catch (error) {
        log.error("could not write the rules for Services, will retry", { error: (error as Error).message });
        this.applied = undefined;
        const latest = this.wanted ?? rules;
        this.retry = clock.setTimeout(() => this.sync(latest), RETRY_MS);
        return;
      }
    }
  }

  /** The kernel remembers the endpoint of each UDP client as long as it goes on sending. */
  private async forget(rule: Rule, next: Rule | undefined): Promise<void> {
    if (rule.protocol !== "UDP" || rule === next) return;
    const present = next ? mayHaveClients(next) : [];
    const gone = mayHaveClients(rule).filter((backend) => !present.includes(backend));
    if (gone.length > 0) await this.ports.forgetFlows(rule, gone);
  }
}

const mayHaveClients = (rule: Rule): string[] => [...new Set([...allBackends(rule), ...(rule.serving ?? [])])];
