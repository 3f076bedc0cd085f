import type { ServiceCIDR } from "@flotilla/api";
import { getIpFamily, type Logger, Mutex } from "@flotilla/base";
import type { Informer } from "@flotilla/client";

interface LocalRangesDeps {
  log: Logger;
  ranges: Informer<ServiceCIDR>;
  add(range: string): Promise<void>;
  remove(range: string): Promise<void>;
}

/**
 * Routes the CIDRs of all ServiceCIDRs to this proxy, so that it receives Service traffic without
 * iptables.
 */
export class LocalRanges {
  private readonly deps: LocalRangesDeps;
  /** These CIDRs are routed at startup, even if the API server is unavailable. */
  private readonly initialRanges: readonly string[];
  private readonly local = new Set<string>();
  private readonly mutex = new Mutex();

  constructor(deps: LocalRangesDeps, initialRanges: readonly string[]) {
    this.deps = deps;
    this.initialRanges = initialRanges;
  }

  async start(): Promise<void> {
    await this.sync(this.initialRanges);
    const { ranges, log } = this.deps;
    const resync = () => {
      const all = ranges.lister.list().flatMap(({ spec }) => spec?.cidrs ?? []);
      // In a single-stack cluster, this node has no addresses of the other family.
      const families = new Set(this.initialRanges.map(getIpFamily));
      const desired = [
        ...this.initialRanges,
        ...all.filter((cidr) => families.has(getIpFamily(cidr))),
      ];
      // Only one sync may run at a time, since two could undo each other's routes.
      this.mutex
        .runExclusive(() => this.sync(desired))
        .catch((error: Error) =>
          log.warn("could not route a Service CIDR", { error: error.message }),
        );
    };
    ranges.subscribe({ add: resync, update: resync, delete: resync });
  }

  /** Returns the CIDRs that are currently routed. */
  all(): readonly string[] {
    return [...this.local];
  }

  private async sync(desired: readonly string[]): Promise<void> {
    for (const range of desired) {
      if (this.local.has(range)) continue;
      await this.deps.add(range);
      this.local.add(range);
    }
    for (const range of this.local) {
      if (desired.includes(range)) continue;
      await this.deps.remove(range);
      this.local.delete(range);
    }
  }
}
