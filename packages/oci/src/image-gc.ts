import { statfsSync } from "node:fs";
import type { Clock } from "@flotilla/base";
import type { ImageStore } from "./store.ts";

/**
 * Image garbage collection thresholds, like the kubelet's `--image-gc-high-threshold`,
 * `--image-gc-low-threshold` and `--minimum-image-ttl-duration`.
 */
export interface ImageGCPolicy {
  highPercent: number;
  lowPercent: number;
  minUnusedMs: number;
}

export const DEFAULT_IMAGE_GC_POLICY: ImageGCPolicy = {
  highPercent: 85,
  lowPercent: 80,
  minUnusedMs: 2 * 60 * 1000,
};

/**
 * If disk usage exceeds `highPercent`, removes unused images, least recently used first, until it
 * is down to `lowPercent`. Returns the names of the removed images.
 */
export async function collectByDiskUse(
  store: ImageStore,
  clock: Clock,
  policy: ImageGCPolicy = DEFAULT_IMAGE_GC_POLICY,
  usedPercent: () => number = () => diskPercent(store.dir),
): Promise<string[]> {
  if (usedPercent() < policy.highPercent) return [];
  await store.collect();
  const removed: string[] = [];
  for (const { image, usedMs } of store.unused()) {
    if (usedPercent() <= policy.lowPercent) break;
    if (clock.now() - usedMs < policy.minUnusedMs) continue;
    store.remove(image.name);
    await store.collect();
    removed.push(image.name);
  }
  return removed;
}

/**
 * Returns how much of the disk is used, in percent. Space that is reserved for root doesn't count
 * as free, as in df(1).
 */
function diskPercent(dir: string): number {
  try {
    const { blocks, bfree, bavail } = statfsSync(dir);
    const used = blocks - bfree;
    return (100 * used) / (used + bavail);
  } catch {
    // The store doesn't exist yet, or its disk can't be measured, which is no reason to remove
    // images.
    return 0;
  }
}

/** Removes all images that no container uses. Returns their names and the freed space. */
export async function prune(store: ImageStore): Promise<{ names: string[]; freedBytes: number }> {
  const names = store.unused().map(({ image }) => image.name);
  for (const name of names) store.remove(name);
  return { names, freedBytes: await store.collect() };
}
