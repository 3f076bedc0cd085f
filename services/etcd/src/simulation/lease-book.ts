import type { WatchedEvent } from "@flotilla/checkers";
import { CLOCK_RATE_MAX } from "./nemesis.ts";

/** What a client knows about a lease that it has held, with times in virtual milliseconds. */
export interface HeldLease {
  readonly id: string;
  readonly ttl_s: number;
  /** When the client asked for the lease and for each renewal that was confirmed. */
  readonly confirmed_ms: number[];
  /** The keys that were put with this lease, even if there was no answer. */
  readonly keys: string[];
  /** The client has asked to end the lease. `revision` is in the answer, if there was one. */
  revoked?: { readonly asked_ms: number; revision?: number };
}

/** Returns the shortest time for which a lease must last. Members' clocks may run too fast, so this is less than was promised. */
export const shortestLife_ms = ({ ttl_s }: Pick<HeldLease, "ttl_s">) => (ttl_s * 1000) / CLOCK_RATE_MAX;

/**
 * Checks that the keys of leases were deleted when their lease ended: all together, and neither too early nor never. All leases must
 * have had the time to end. `writtenAt_ms` tells when a revision was first applied. Returns what is wrong, or undefined.
 */
export function checkLeases(
  leases: readonly HeldLease[],
  history: readonly WatchedEvent[],
  writtenAt_ms: (revision: number) => number,
): string | undefined {
  const events = new Map<string, WatchedEvent[]>();
  for (const event of history) events.set(event.key, [...(events.get(event.key) ?? []), event]);
  for (const lease of leases) {
    const ends = new Set<number>();
    for (const key of lease.keys) {
      const [put, end] = events.get(key) ?? [];
      if (!put) continue;
      if (end?.type !== "delete") return `${key} was not deleted, although its lease has ended`;
      ends.add(end.mod);
    }
    if (ends.size > 1) return `the keys of lease ${lease.id} were deleted one after the other, at ${[...ends].join(" and ")}`;
    const [end] = ends;
    if (end === undefined) continue;
    const { revoked } = lease;
    if (revoked?.revision !== undefined && end > revoked.revision) return `lease ${lease.id} was revoked, but its keys were still there`;
    const ended_ms = writtenAt_ms(end);
    if (revoked && ended_ms >= revoked.asked_ms) continue;
    const last_ms = Math.max(...lease.confirmed_ms);
    if (ended_ms < last_ms + shortestLife_ms(lease)) {
      return `the keys of lease ${lease.id} were deleted ${Math.round(ended_ms - last_ms)} ms after it was renewed for ${lease.ttl_s} s`;
    }
  }
  return undefined;
}
