import type { WatchedEvent } from "@flotilla/checkers";
import { MAX_CLOCK_RATE } from "./nemesis.ts";

/** What a client knows about a lease that it has held, with times in virtual milliseconds. */
export interface HeldLease {
  readonly id: string;
  readonly ttlSeconds: number;
  /** When the client sent the grant and each renewal that was acknowledged. */
  readonly confirmedMs: number[];
  /** The keys that were put with this lease, even if there was no response. */
  readonly keys: string[];
  /**
   * Set once the client has requested revocation. `revision` is from the response, if there was
   * one.
   */
  revoked?: { readonly requestedMs: number; revision?: number };
}

/**
 * Returns the minimum lifetime of a lease. Members' clocks may run fast, so this is less than the
 * TTL.
 */
export const minLifetimeMs = ({ ttlSeconds }: Pick<HeldLease, "ttlSeconds">) =>
  (ttlSeconds * 1000) / MAX_CLOCK_RATE;

/**
 * Checks that the keys of each lease were deleted when it expired or was revoked: atomically, and
 * not too early. All leases must have had time to expire. `writtenAtMs` returns when a revision was
 * first applied. Returns the violation, or undefined.
 */
export function checkLeases(
  leases: readonly HeldLease[],
  history: readonly WatchedEvent[],
  writtenAtMs: (revision: number) => number,
): string | undefined {
  const events = new Map<string, WatchedEvent[]>();
  for (const event of history) events.set(event.key, [...(events.get(event.key) ?? []), event]);

  for (const lease of leases) {
    const ends = new Set<number>();
    for (const key of lease.keys) {
      const [put, end] = events.get(key) ?? [];
      if (!put) continue;
      if (end?.type !== "delete") {
        return `${key} was not deleted, although its lease has expired or was revoked`;
      }
      ends.add(end.mod);
    }
    if (ends.size > 1) {
      return `the keys of lease ${lease.id} were deleted one after the other, at ${[...ends].join(" and ")}`;
    }

    const [end] = ends;
    if (end === undefined) continue;
    const { revoked } = lease;
    if (revoked?.revision !== undefined && end > revoked.revision) {
      return `lease ${lease.id} was revoked, but its keys were still there`;
    }

    const endedMs = writtenAtMs(end);
    if (revoked && endedMs >= revoked.requestedMs) continue;
    const lastMs = Math.max(...lease.confirmedMs);
    if (endedMs < lastMs + minLifetimeMs(lease)) {
      return `the keys of lease ${lease.id} were deleted ${Math.round(endedMs - lastMs)} ms after it was renewed for ${lease.ttlSeconds} s`;
    }
  }

  return undefined;
}
