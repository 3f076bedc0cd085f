import { createHash } from "node:crypto";
import type { Server } from "node:net";
import { listAllRanges, type Network } from "@flotilla/cluster-spec";
import { tryLock } from "./singleton-lock.ts";

/**
 * Keeps clusters that are created at the same time from choosing the same CIDRs, before either has
 * routes or a cluster.json. A claim is an abstract Unix socket: like a route, it belongs to the
 * network namespace, and the kernel releases it when flotillad exits.
 */
export class RangeClaims {
  private readonly scope: string;
  private readonly held = new Map<string, Server>();

  /** @param scope only claims with the same scope exclude each other */
  constructor(scope: string) {
    this.scope = createHash("sha256").update(scope).digest("hex").slice(0, 16);
  }

  /**
   * Repeats `plan` until its CIDRs are claimed. One that it keeps although it was told to avoid it,
   * such as the user's own choice, is accepted without a claim.
   */
  async choose<T extends { spec: { network: Network } }>(
    plan: (avoid: readonly string[]) => Promise<T>,
  ): Promise<T> {
    const avoid: string[] = [];
    for (;;) {
      const planned = await plan(avoid);
      const ranges = listAllRanges(planned.spec.network).filter((range) => !avoid.includes(range));
      const claimed = await Promise.all(ranges.map((range) => this.claim(range)));
      if (claimed.every(Boolean)) return planned;
      avoid.push(...ranges.filter((_, index) => !claimed[index]));
    }
  }

  release(): void {
    for (const server of this.held.values()) server.close();
    this.held.clear();
  }

  private async claim(range: string): Promise<boolean> {
    const server = this.held.get(range) ?? (await tryLock(`flotilla cidr ${this.scope} ${range}`));
    if (server) this.held.set(range, server);
    return server !== undefined;
  }
}
