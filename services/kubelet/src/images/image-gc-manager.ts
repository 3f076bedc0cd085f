import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { Image } from "@flotilla/rpc/cri";
import type { Runtime } from "../cri/runtime.ts";
import { messageOf } from "../errors.ts";

/** How often the disk is checked, as upstream. */
const PERIOD_MS = 300_000;

export interface ImageGCPolicy {
  /** The disk usage in percent above which unused images are removed. 100 disables garbage collection. */
  high_percent: number;
  /** The disk usage in percent down to which images are removed. */
  low_percent: number;
  /** Images detected more recently than this are kept, because their pod may be about to start. */
  minAge_ms: number;
  /** Images that were unused for longer are removed in any case. 0 means that there is no limit. */
  maxAge_ms: number;
}

interface ImageRecord {
  first_ms: number;
  used_ms: number;
}

export interface Disk {
  capacity_bytes: number;
  available_bytes: number;
}

interface Deps {
  clock: Clock;
  log: Logger;
  runtime: Pick<Runtime, "listImages" | "listContainers" | "removeImage" | "imageDirectory">;
  /** Creates an event about the node. */
  event(reason: string, message: string): void;
}

/** Garbage-collects unused images when disk usage is high, least recently used first. */
export class ImageGCManager {
  private readonly deps: Deps;
  private readonly settings: ImageGCPolicy;
  private readonly records = new Map<string, ImageRecord>();

  constructor(deps: Deps, settings: ImageGCPolicy) {
    this.deps = deps;
    this.settings = settings;
  }

  get enabled(): boolean {
    return this.settings.high_percent < 100;
  }

  /** @param measure returns the size of the file system that contains a path */
  async run(measure: (path: string) => Promise<Disk>, signal: AbortSignal): Promise<void> {
    while (!signal.aborted && (this.enabled || this.settings.maxAge_ms > 0)) {
      try {
        const dir = await this.deps.runtime.imageDirectory();
        await this.collect(await measure(dir ?? "/"));
      } catch (error) {
        this.deps.log.warn("image garbage collection failed", { error: messageOf(error) });
      }
      await sleep(this.deps.clock, PERIOD_MS, signal);
    }
  }

  async collect({ capacity_bytes, available_bytes }: Disk): Promise<void> {
    const { high_percent, low_percent, minAge_ms, maxAge_ms } = this.settings;
    const now_ms = this.deps.clock.now();
    const unused = await this.unused();
    const old = unused.filter(({ record }) => maxAge_ms > 0 && now_ms - record.used_ms > maxAge_ms);
    await this.remove(old, Number.POSITIVE_INFINITY);
    const used_percent = 100 - Math.floor((available_bytes * 100) / capacity_bytes);
    if (!this.enabled || used_percent < high_percent) return;
    const toFree_bytes = (capacity_bytes * (100 - low_percent)) / 100 - available_bytes;
    const eligible = unused.filter((image) => !old.includes(image) && now_ms - image.record.first_ms >= minAge_ms);
    const freed_bytes = await this.remove(eligible, toFree_bytes);
    if (freed_bytes >= toFree_bytes) return;
    const why = `Attempted to free ${Math.ceil(toFree_bytes)} bytes, but only found ${freed_bytes} bytes eligible to free.`;
    this.deps.event("FreeDiskSpaceFailed", `Failed to garbage collect required amount of images. ${why}`);
  }

  /** Removes all unused images, before pods are evicted. Returns the number of bytes that this frees. */
  async removeUnused(): Promise<number> {
    return this.enabled ? this.remove(await this.unused(), Number.POSITIVE_INFINITY) : 0;
  }

  private async unused(): Promise<{ image: Image; record: ImageRecord }[]> {
    const { runtime, clock } = this.deps;
    const images = await runtime.listImages();
    const needed = new Set((await runtime.listContainers()).flatMap(({ image, imageRef }) => [image?.image ?? "", imageRef]));
    const existing = new Set(images.map(({ id }) => id));
    // Several runtime handlers may list the same ID, and removing it would affect all of them.
    const pinned = new Set(images.filter((image) => image.pinned).map(({ id }) => id));
    for (const id of this.records.keys()) if (!existing.has(id)) this.records.delete(id);
    return images.flatMap((image) => {
      const record = this.records.get(image.id) ?? { first_ms: clock.now(), used_ms: clock.now() };
      this.records.set(image.id, record);
      if (![image.id, ...image.repoTags, ...image.repoDigests].some((name) => needed.has(name)))
        return pinned.has(image.id) ? [] : [{ image, record }];
      record.used_ms = clock.now();
      return [];
    });
  }

  /** Removes images until `toFree_bytes` are freed. Returns the size of the removed images. */
  private async remove(images: readonly { image: Image; record: ImageRecord }[], toFree_bytes: number): Promise<number> {
    let freed_bytes = 0;
    for (const { image } of images.toSorted((a, b) => a.record.used_ms - b.record.used_ms || a.record.first_ms - b.record.first_ms)) {
      if (freed_bytes >= toFree_bytes) break;
      await this.deps.runtime.removeImage(image.id);
      this.deps.log.info("removed an unused image", { image: image.repoTags[0] ?? image.id, bytes: image.size });
      freed_bytes += Number(image.size);
    }
    return freed_bytes;
  }
}
