import type { ServiceCIDR } from "@flotilla/api";
import { familyOf, type Logger, Mutex } from "@flotilla/base";
import type { Informer } from "@flotilla/client";

interface Ports {
  log: Logger;
  ranges: Informer<ServiceCIDR>;
  add(range: string): Promise<void>;
  remove(range: string): Promise<void>;
}

/** Makes the address ranges of all ServiceCIDRs lead to this proxy, so that it gets what pods send there without needing iptables. */
export class LocalRanges {
  private readonly ports: Ports;
  /** These ranges are local from the start, even if the API server does not answer. */
  private readonly first: readonly string[];
  private readonly local = new Set<string>();
  private readonly mutex = new Mutex();

  constructor(ports: Ports, first: readonly string[]) {
    this.ports = ports;
    this.first = first;
  }

  async start(): Promise<void> {
    await this.sync(this.first);
    const { ranges, log } = this.ports;
    const again = () => {
      const all = ranges.lister.list().flatMap(({ spec }) => spec?.cidrs ?? []);
      // In a cluster with one IP family, this machine has no addresses of the other one.
      const families = new Set(this.first.map(familyOf));
      const wanted = [...this.first, ...all.filter((cidr) => families.has(familyOf(cidr)))];
      // Only one sync may run at a time, since two could undo each other's routes.
      this.mutex
        .runExclusive(() => this.sync(wanted))
        .catch((error: Error) => log.warn("could not make a service range local", { error: error.message }));
    };
    ranges.subscribe({ add: again, update: again, delete: again });
  }

  /** Returns the ranges that lead here now. */
  all(): readonly string[] {
    return [...this.local];
  }

  private async sync(wanted: readonly string[]): Promise<void> {
    for (const range of wanted) {
      if (this.local.has(range)) continue;
      await this.ports.add(range);
      this.local.add(range);
    }
    for (const range of this.local) {
      if (wanted.includes(range)) continue;
      await this.ports.remove(range);
      this.local.delete(range);
    }
  }
}
