import type { Clock } from "@flotilla/base";
import type { Target } from "../routing/route.ts";

/** Returns the addresses ("host:port") of the ready endpoints behind a service's port. */
export type EndpointsOf = (target: Target) => readonly string[];

/** How long an unreachable endpoint is deprioritized. */
const UNHEALTHY_MS = 5_000;

/** Decides in which order the endpoints of a target are tried. */
export class Balancer {
  private readonly nextIndex = new WeakMap<readonly string[], number>();
  private readonly unhealthy = new Map<string, number>();
  private readonly listEndpoints: EndpointsOf;
  private readonly clock: Clock;

  constructor(listEndpoints: EndpointsOf, clock: Clock) {
    this.listEndpoints = listEndpoints;
    this.clock = clock;
  }

  /**
   * Returns the endpoints in round-robin order.
   * @param preferred moves a matching endpoint to the front, unless it failed recently
   */
  order(target: Target, preferred?: (address: string) => boolean): readonly string[] {
    const all = this.listEndpoints(target);
    if (all.length <= 1) return all;
    const start = this.nextIndex.get(all) ?? 0;
    this.nextIndex.set(all, (start + 1) % all.length);
    const order = [...all.slice(start), ...all.slice(0, start)];
    if (!preferred && this.unhealthy.size === 0) return order;
    this.pruneUnhealthy();
    const rank = (address: string) =>
      this.unhealthy.has(address) ? 2 : preferred?.(address) ? 0 : 1;
    return order.sort((a, b) => rank(a) - rank(b));
  }

  /** Returns whether the target has any endpoint. */
  has(target: Target): boolean {
    return this.listEndpoints(target).length > 0;
  }

  failed(address: string): void {
    this.pruneUnhealthy();
    this.unhealthy.set(address, this.clock.monotonic() + UNHEALTHY_MS);
  }

  /** Returns how many endpoints are remembered as failed. */
  get failures(): number {
    return this.unhealthy.size;
  }

  private pruneUnhealthy(): void {
    const nowMs = this.clock.monotonic();
    for (const [address, untilMs] of this.unhealthy) {
      if (untilMs <= nowMs) this.unhealthy.delete(address);
    }
  }
}

/** Splits "10.0.0.1:80" or "[fd00::1]:80". */
export function splitAddress(address: string): { host: string; port: number } {
  const at = address.lastIndexOf(":");
  return {
    host: address.slice(0, at).replace(/^\[|\]$/g, ""),
    port: Number(address.slice(at + 1)),
  };
}
