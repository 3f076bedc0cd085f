import type { WatchedEvent } from "@flotilla/checkers";
import { CLOCK_RATE_MAX } from "./nemesis.ts";

/** What a client knows about a lease that it has held, with times in virtual milliseconds. */
export interface HeldLease {
  readonly id: string;
  readonly ttl_s: number;
  /** When the client sent the grant and each renewal that was acknowledged. */
  readonly confirmed_ms: number[];
  /** The keys that were put with this lease, even if there was no response. */
  readonly keys: string[];
  /** Set once the client has requested revocation. `revision` is from the response, if there was one. */
  revoked?: { readonly requested_ms: number; revision?: number };
}

/** Returns the minimum lifetime of a lease. Members' clocks may run fast, so this is less than the TTL. */
export const minLifetime_ms = ({ ttl_s }: Pick<HeldLease, "ttl_s">) => (ttl_s * 1000) / CLOCK_RATE_MAX;

/**
 * Checks that the keys of each lease were deleted when it expired or was revoked: atomically, and not too early. All leases must have had
 * time to expire. `writtenAt_ms` returns when a revision was first applied. Returns the violation, or undefined.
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
      if (end?.type !== "delete") return `${key} was not deleted, although its lease has expired or was revoked`;
      ends.add(end.mod);
    }
    if (ends.size > 1) return `the keys of lease ${lease.id} were deleted one after the other, at ${[...ends].join(" and ")}`;
    const [end] = ends;
    if (end === undefined) continue;
    const { revoked } = lease;
    if (revoked?.revision !== undefined && end > revoked.revision) return `lease ${lease.id} was revoked, but its keys were still there`;
    const ended_ms = writtenAt_ms(end);
    if (revoked && ended_ms >= revoked.requested_ms) continue;
    const last_ms = Math.max(...lease.confirmed_ms);
    if (ended_ms < last_ms + minLifetime_ms(lease)) {
      return `the keys of lease ${lease.id} were deleted ${Math.round(ended_ms - last_ms)} ms after it was renewed for ${lease.ttl_s} s`;
    }
  }
  return undefined;
}
