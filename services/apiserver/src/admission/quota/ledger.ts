import { chargeQuota, type KubeObject, overdrawQuota, type ResourceList, type ResourceQuota, refundQuota } from "@flotilla/api";
import { type Attempt, compareAndSwap } from "../../storage/compare-and-swap.ts";
import { type Entry, encodeForStorage } from "../../storage/entry.ts";
import type { EtcdStore } from "../../storage/etcd-store.ts";

/** Why a charge was refused. Undefined if it was accepted, or if the quota has been deleted. */
export type Refusal = string | undefined;

interface Posting {
  delta: ResourceList;
  kind: "charge" | "overdraft" | "refund";
  settle(refusal: Refusal): void;
  fail(error: unknown): void;
}

/**
 * QuotaLedger writes the field status.used of quotas for admission. It reserves usage before the object is written, by
 * compare-and-swap on the quota itself, so that several servers together can't admit more than the hard limit.
 * 1. This server has at most one write of each quota under way. Charges that arrive meanwhile go into the next write together.
 * 2. A charge is only refused after a look at the quota in the store, since the cache may be behind.
 */
export class QuotaLedger {
  private readonly store: Pick<EtcdStore, "cache" | "read" | "swap">;
  private readonly waiting = new Map<string, Posting[]>();

  constructor(store: Pick<EtcdStore, "cache" | "read" | "swap">) {
    this.store = store;
  }

  charge(key: string, delta: ResourceList): Promise<Refusal> {
    return this.post(key, delta, "charge");
  }

  /** Charges the quota even if that exceeds its limit. */
  overdraw(key: string, delta: ResourceList): Promise<Refusal> {
    return this.post(key, delta, "overdraft");
  }

  async refund(key: string, delta: ResourceList): Promise<void> {
    await this.post(key, delta, "refund");
  }

  private post(key: string, delta: ResourceList, kind: Posting["kind"]): Promise<Refusal> {
    return new Promise((settle, fail) => {
      const posting = { delta, kind, settle, fail };
      const queue = this.waiting.get(key);
      if (queue) return void queue.push(posting);
      this.waiting.set(key, [posting]);
      void this.run(key);
    });
  }

  private async run(key: string): Promise<void> {
    const queue = this.waiting.get(key)!;
    // Waits, so that requests of the same turn of the event loop go into one write.
    await undefined;
    while (queue.length > 0) {
      const batch = queue.splice(0);
      try {
        await this.write(key, batch);
      } catch (error) {
        for (const posting of batch) posting.fail(error);
      }
    }
    this.waiting.delete(key);
  }

  private async write(key: string, batch: Posting[]): Promise<void> {
    const attempt = async (entry: Entry | undefined): Promise<Attempt<Refusal[]>> => {
      if (!entry) return { result: [] };
      const { object, refusals, changed } = apply(entry, batch);
      if (!changed) return { result: refusals, unchanged: refusals.some((refusal) => refusal !== undefined) };
      const written = await this.store.swap(key, entry.revision, encodeForStorage(object), entry.lease);
      return written.ok ? { result: refusals } : { newer: written.current };
    };
    const refusals = await compareAndSwap(this.store, key, attempt, () => new Error(`quota ${key} changes too often`));
    for (const [i, posting] of batch.entries()) posting.settle(refusals[i]);
  }
}

/** Applies the charges and refunds in their order to a copy of the quota. Those that don't fit are refused. */
function apply(entry: Entry, batch: Posting[]): { object: KubeObject; refusals: Refusal[]; changed: boolean } {
  const quota = entry.object as ResourceQuota;
  const hard = quota.status?.hard ?? {};
  let used = quota.status?.used ?? {};
  let changed = false;
  const refusals = batch.map(({ delta, kind }): Refusal => {
    const result =
      kind === "charge"
        ? chargeQuota(quota.metadata.name!, hard, used, delta)
        : { ok: true as const, used: (kind === "refund" ? refundQuota : overdrawQuota)(used, delta) };
    if (!result.ok) return result.message;
    changed = true;
    used = result.used;
    return undefined;
  });
  return { object: { ...entry.object, status: { ...quota.status, used } } as KubeObject, refusals, changed };
}
