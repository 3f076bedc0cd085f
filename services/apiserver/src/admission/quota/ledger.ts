import {
  chargeQuota,
  type KubeObject,
  overdrawQuota,
  type ResourceList,
  type ResourceQuota,
  refundQuota,
} from "@flotilla/api";
import { type Attempt, compareAndSwap } from "../../storage/compare-and-swap.ts";
import { type Entry, encodeForStorage } from "../../storage/entry.ts";
import type { EtcdStore } from "../../storage/etcd-store.ts";

/** Why a charge was rejected. Undefined if it was accepted, or if the quota has been deleted. */
export type Rejection = string | undefined;

interface QuotaChange {
  delta: ResourceList;
  kind: "charge" | "overdraft" | "refund";
  resolve(rejection: Rejection): void;
  reject(error: unknown): void;
}

/**
 * QuotaLedger updates status.used of ResourceQuotas for admission. It reserves usage before the
 * object is written, by compare-and-swap on the quota itself, so that concurrent API servers can't
 * exceed the hard limit.
 * 1. This server has at most one write per quota in flight. Charges that arrive in the meantime are
 *    batched into the next write.
 * 2. A charge is only rejected after reading the quota from etcd, since the cache may be stale.
 */
export class QuotaLedger {
  private readonly store: Pick<EtcdStore, "cache" | "read" | "swap">;
  private readonly waiting = new Map<string, QuotaChange[]>();

  constructor(store: Pick<EtcdStore, "cache" | "read" | "swap">) {
    this.store = store;
  }

  charge(key: string, delta: ResourceList): Promise<Rejection> {
    return this.enqueue(key, delta, "charge");
  }

  /** Charges the quota even if that exceeds its limit. */
  overdraw(key: string, delta: ResourceList): Promise<Rejection> {
    return this.enqueue(key, delta, "overdraft");
  }

  async refund(key: string, delta: ResourceList): Promise<void> {
    await this.enqueue(key, delta, "refund");
  }

  private enqueue(key: string, delta: ResourceList, kind: QuotaChange["kind"]): Promise<Rejection> {
    return new Promise((resolve, reject) => {
      const change = { delta, kind, resolve, reject };
      const queue = this.waiting.get(key);
      if (queue) return void queue.push(change);
      const created = [change];
      this.waiting.set(key, created);
      void this.run(key, created);
    });
  }

  private async run(key: string, queue: QuotaChange[]): Promise<void> {
    // Yield, so that requests from the same event loop tick are batched into one write.
    await undefined;
    while (queue.length > 0) {
      const batch = queue.splice(0);
      try {
        await this.write(key, batch);
      } catch (error) {
        for (const change of batch) change.reject(error);
      }
    }
    this.waiting.delete(key);
  }

  private async write(key: string, batch: QuotaChange[]): Promise<void> {
    const attempt = async (entry: Entry | undefined): Promise<Attempt<Rejection[]>> => {
      if (!entry) return { result: [] };
      const { object, rejections, changed } = apply(entry, batch);
      if (!changed) {
        return {
          result: rejections,
          unchanged: rejections.some((rejection) => rejection !== undefined),
        };
      }
      const written = await this.store.swap(
        key,
        entry.revision,
        encodeForStorage(object),
        entry.lease,
      );
      return written.ok ? { result: rejections } : { newer: written.current };
    };
    const rejections = await compareAndSwap(
      this.store,
      key,
      attempt,
      () => new Error(`quota ${key} changes too often`),
    );
    for (const [i, change] of batch.entries()) change.resolve(rejections[i]);
  }
}

/**
 * Applies the charges and refunds in their order to a copy of the quota. Those that don't fit are
 * rejected.
 */
function apply(
  entry: Entry,
  batch: QuotaChange[],
): { object: KubeObject; rejections: Rejection[]; changed: boolean } {
  const quota = entry.object as ResourceQuota;
  const hard = quota.status?.hard ?? {};
  let used = quota.status?.used ?? {};
  let changed = false;
  const rejections = batch.map(({ delta, kind }): Rejection => {
    const result =
      kind === "charge"
        ? chargeQuota(entry.name, hard, used, delta)
        : {
            ok: true as const,
            used: (kind === "refund" ? refundQuota : overdrawQuota)(used, delta),
          };
    if (!result.ok) return result.message;
    changed = true;
    used = result.used;
    return undefined;
  });
  return {
    object: { ...entry.object, status: { ...quota.status, used } } as KubeObject,
    rejections,
    changed,
  };
}
