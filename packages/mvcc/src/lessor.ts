import { assert } from "@flotilla/base";
import { StoreError } from "./errors.ts";
import type { Bytes } from "./types.ts";

export interface Lease {
  readonly id: string;
  readonly ttlSeconds: number;
  readonly keys: Set<Bytes>;
  /**
   * The time when the lease expires on the leader, in the caller's monotonic milliseconds. It is
   * Infinity on other members.
   */
  expiresMs: number;
  /** Whether the leader has proposed to revoke the lease because it had expired. */
  revoking: boolean;
}

/** The maximum TTL in seconds, as in etcd (about 285 years). */
export const MAX_LEASE_TTL_SECONDS = 9_000_000_000;

/**
 * Tracks leases and their attached keys. Grants and revocations are replicated, but only the leader
 * (`primary`) tracks expiry. A new leader refreshes every lease to its full TTL, so that none
 * expires early.
 */
export class Lessor {
  private readonly leases = new Map<string, Lease>();
  private primary = false;
  /** The minimum TTL that is granted, in seconds. */
  readonly minTtlSeconds: number;

  constructor(minTtlSeconds = 1) {
    this.minTtlSeconds = minTtlSeconds;
  }

  has(id: string): boolean {
    return this.leases.has(id);
  }

  get(id: string): Lease | undefined {
    return this.leases.get(id);
  }

  all(): IterableIterator<Lease> {
    return this.leases.values();
  }

  /**
   * Creates a lease. A TTL below the minimum is raised to it.
   * @throws StoreError if the id is in use or the TTL is too large
   */
  grant(id: string, ttlSeconds: number, nowMs: number): Lease {
    if (id === "0") throw new StoreError("lease-not-found");
    if (ttlSeconds > MAX_LEASE_TTL_SECONDS) throw new StoreError("lease-ttl-too-large");
    if (this.leases.has(id)) throw new StoreError("lease-exists");
    const granted = Math.max(ttlSeconds, this.minTtlSeconds);
    const lease = {
      id,
      ttlSeconds: granted,
      keys: new Set<Bytes>(),
      expiresMs: this.deadline(granted, nowMs),
      revoking: false,
    };
    this.leases.set(id, lease);
    return lease;
  }

  /**
   * Removes the lease and returns its keys in order. The caller has to delete them.
   * @throws StoreError if there is no such lease
   */
  revoke(id: string): Bytes[] {
    const lease = this.leases.get(id);
    if (!lease) throw new StoreError("lease-not-found");
    this.leases.delete(id);
    return [...lease.keys].sort((a, b) => (a < b ? -1 : 1));
  }

  attach(id: string, key: Bytes): void {
    if (id === "0") return;
    const lease = this.leases.get(id);
    assert(lease, "a key is attached to a lease that was checked before");
    lease.keys.add(key);
  }

  detach(id: string, key: Bytes): void {
    if (id !== "0") this.leases.get(id)?.keys.delete(key);
  }

  /**
   * Refreshes the lease. Returns its TTL in seconds.
   * @throws StoreError if there is no such lease
   */
  renew(id: string, nowMs: number): number {
    const lease = this.leases.get(id);
    if (!lease) throw new StoreError("lease-not-found");
    lease.expiresMs = this.deadline(lease.ttlSeconds, nowMs);
    return lease.ttlSeconds;
  }

  /** Returns the remaining time in whole seconds, at least 0. */
  remainingSeconds(lease: Lease, nowMs: number): number {
    return Math.max(0, Math.floor((lease.expiresMs - nowMs) / 1000));
  }

  /** Refreshes every lease to its full TTL plus `extendMs`, when this member becomes the leader. */
  promote(nowMs: number, extendMs: number): void {
    this.primary = true;
    for (const lease of this.leases.values()) {
      lease.expiresMs = this.deadline(lease.ttlSeconds, nowMs) + extendMs;
    }
  }

  /** Extends all leases, because their holders could not reach this member for this long. */
  postpone(byMs: number): void {
    for (const lease of this.leases.values()) lease.expiresMs += byMs;
  }

  demote(): void {
    this.primary = false;
    for (const lease of this.leases.values()) lease.expiresMs = Number.POSITIVE_INFINITY;
  }

  /**
   * Returns at most `maxCount` expired leases that aren't being revoked yet. Empty unless this
   * member is the leader.
   */
  expired(nowMs: number, maxCount: number): Lease[] {
    const out: Lease[] = [];
    if (!this.primary) return out;
    for (const lease of this.leases.values()) {
      if (lease.expiresMs > nowMs || lease.revoking) continue;
      out.push(lease);
      if (out.length >= maxCount) break;
    }
    return out;
  }

  /** Adds a lease from a snapshot. */
  import(id: string, ttlSeconds: number): void {
    this.leases.set(id, {
      id,
      ttlSeconds,
      keys: new Set(),
      expiresMs: Number.POSITIVE_INFINITY,
      revoking: false,
    });
  }

  private deadline(ttlSeconds: number, nowMs: number): number {
    return this.primary ? nowMs + ttlSeconds * 1000 : Number.POSITIVE_INFINITY;
  }
}
