import { assert } from "@flotilla/base";
import { StoreError } from "./errors.ts";
import type { Bytes } from "./types.ts";

export interface Lease {
  readonly id: string;
  readonly ttl_s: number;
  readonly keys: Set<Bytes>;
  /** When the lease expires on the leader, in the caller's monotonic milliseconds. It is Infinity on other members. */
  expires_ms: number;
  /** Whether the leader has proposed to revoke the lease because it had expired. */
  revoking: boolean;
}

/** The maximum TTL in seconds, as in etcd (about 285 years). */
export const LEASE_TTL_S_MAX = 9_000_000_000;

/**
 * Tracks leases and their attached keys. Grants and revocations are replicated, but only the leader (`primary`) tracks expiry. A new leader
 * refreshes every lease to its full TTL, so that none expires early.
 */
export class Lessor {
  private readonly leases = new Map<string, Lease>();
  private primary = false;
  /** The minimum TTL that is granted, in seconds. */
  readonly ttl_s_min: number;

  constructor(ttl_s_min = 1) {
    this.ttl_s_min = ttl_s_min;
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

  /** @throws StoreError if the id is in use or the TTL is too large */
  grant(id: string, ttl_s: number, now_ms: number): Lease {
    if (id === "0") throw new StoreError("lease-not-found");
    if (ttl_s > LEASE_TTL_S_MAX) throw new StoreError("lease-ttl-too-large");
    if (this.leases.has(id)) throw new StoreError("lease-exists");
    const granted = Math.max(ttl_s, this.ttl_s_min);
    const lease = { id, ttl_s: granted, keys: new Set<Bytes>(), expires_ms: this.deadline(granted, now_ms), revoking: false };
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
  renew(id: string, now_ms: number): number {
    const lease = this.leases.get(id);
    if (!lease) throw new StoreError("lease-not-found");
    lease.expires_ms = this.deadline(lease.ttl_s, now_ms);
    return lease.ttl_s;
  }

  /** Returns the remaining time in whole seconds, at least 0. */
  remaining_s(lease: Lease, now_ms: number): number {
    return Math.max(0, Math.floor((lease.expires_ms - now_ms) / 1000));
  }

  /** Called when this member becomes the leader. Refreshes every lease to its full TTL plus `extend_ms`. */
  promote(now_ms: number, extend_ms: number): void {
    this.primary = true;
    for (const lease of this.leases.values()) lease.expires_ms = this.deadline(lease.ttl_s, now_ms) + extend_ms;
  }

  /** Extends all leases, because their holders could not reach this member for this long. */
  postpone(by_ms: number): void {
    for (const lease of this.leases.values()) lease.expires_ms += by_ms;
  }

  demote(): void {
    this.primary = false;
    for (const lease of this.leases.values()) lease.expires_ms = Number.POSITIVE_INFINITY;
  }

  /** Returns at most `count_max` expired leases that aren't being revoked yet. Empty unless this member is the leader. */
  expired(now_ms: number, count_max: number): Lease[] {
    const out: Lease[] = [];
    if (!this.primary) return out;
    for (const lease of this.leases.values()) {
      if (lease.expires_ms > now_ms || lease.revoking) continue;
      out.push(lease);
      if (out.length >= count_max) break;
    }
    return out;
  }

  /** Adds a lease from a snapshot. */
  import(id: string, ttl_s: number): void {
    this.leases.set(id, { id, ttl_s, keys: new Set(), expires_ms: Number.POSITIVE_INFINITY, revoking: false });
  }

  private deadline(ttl_s: number, now_ms: number): number {
    return this.primary ? now_ms + ttl_s * 1000 : Number.POSITIVE_INFINITY;
  }
}
