import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { Image } from "@flotilla/rpc/cri";
import type { Runtime } from "../cri/runtime.ts";
import { formatError } from "../errors.ts";

/** How often the disk is checked, as upstream. */
const PERIOD_MS = 300_000;

export interface ImageGCPolicy {
  /**
   * The disk usage in percent above which unused images are removed. 100 disables garbage
   * collection.
   */
  highPercent: number;
  /** The disk usage in percent down to which images are removed. */
  lowPercent: number;
  /** Images detected more recently than this are kept, because their pod may be about to start. */
  minAgeMs: number;
  /** Images that were unused for longer are removed in any case. 0 means that there is no limit. */
  maxAgeMs: number;
}

interface ImageRecord {
  firstMs: number;
  usedMs: number;
}

export interface Disk {
  capacityBytes: number;
  availableBytes: number;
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
    return this.settings.highPercent < 100;
  }

  /**
   * Collects unused images periodically, until the signal is aborted.
   * @param measure returns the size of the file system that contains a path
   */
  async run(measure: (path: string) => Promise<Disk>, signal: AbortSignal): Promise<void> {
    while (!signal.aborted && (this.enabled || this.settings.maxAgeMs > 0)) {
      try {
        const dir = await this.deps.runtime.imageDirectory();
        await this.collect(await measure(dir ?? "/"));
      } catch (error) {
        this.deps.log.warn("image garbage collection failed", { error: formatError(error) });
      }
      await sleep(this.deps.clock, PERIOD_MS, signal);
    }
  }

  async collect({ capacityBytes, availableBytes }: Disk): Promise<void> {
    const { highPercent, lowPercent, minAgeMs, maxAgeMs } = this.settings;
    const nowMs = this.deps.clock.now();
    const unused = await this.unused();
    const old = unused.filter(({ record }) => maxAgeMs > 0 && nowMs - record.usedMs > maxAgeMs);
    await this.remove(old, Number.POSITIVE_INFINITY);
    const usedPercent = 100 - Math.floor((availableBytes * 100) / capacityBytes);
    if (!this.enabled || usedPercent < highPercent) return;
    const toFreeBytes = (capacityBytes * (100 - lowPercent)) / 100 - availableBytes;
    const eligible = unused.filter(
      (image) => !old.includes(image) && nowMs - image.record.firstMs >= minAgeMs,
    );
    const freedBytes = await this.remove(eligible, toFreeBytes);
    if (freedBytes >= toFreeBytes) return;
    const size = formatSize(capacityBytes);
    this.deps.event(
      "FreeDiskSpaceFailed",
      `Insufficient free disk space on the node's image filesystem (${usedPercent}% of ${size} used). Failed to free sufficient space by deleting unused images (freed ${freedBytes} bytes). Investigate disk usage, as it could be used by active images, logs, volumes, or other data.`,
    );
  }

  /**
   * Removes all unused images, before pods are evicted. Returns the number of bytes that this
   * frees.
   */
  async removeUnused(): Promise<number> {
    return this.enabled ? this.remove(await this.unused(), Number.POSITIVE_INFINITY) : 0;
  }

  private async unused(): Promise<{ image: Image; record: ImageRecord }[]> {
    const { runtime, clock } = this.deps;
    const images = await runtime.listImages();
    const needed = new Set(
      (await runtime.listContainers()).flatMap(({ image, imageRef }) => [
        image?.image ?? "",
        imageRef,
      ]),
    );
    const existing = new Set(images.map(({ id }) => id));
    // Several runtime handlers may list the same ID, and removing it would affect all of them.
    const pinned = new Set(images.filter((image) => image.pinned).map(({ id }) => id));
    for (const id of this.records.keys()) if (!existing.has(id)) this.records.delete(id);
    const unused: { image: Image; record: ImageRecord }[] = [];
    for (const image of images) {
      const record = this.records.get(image.id) ?? { firstMs: clock.now(), usedMs: clock.now() };
      this.records.set(image.id, record);
      if ([image.id, ...image.repoTags, ...image.repoDigests].some((name) => needed.has(name))) {
        record.usedMs = clock.now();
      } else if (!pinned.has(image.id)) {
        unused.push({ image, record });
      }
    }
    return unused;
  }

  /** Removes images until `toFreeBytes` are freed. Returns the size of the removed images. */
  private async remove(
    images: readonly { image: Image; record: ImageRecord }[],
    toFreeBytes: number,
  ): Promise<number> {
    let freedBytes = 0;
    for (const { image } of images.toSorted(
      (a, b) => a.record.usedMs - b.record.usedMs || a.record.firstMs - b.record.firstMs,
    )) {
      if (freedBytes >= toFreeBytes) break;
      try {
        await this.deps.runtime.removeImage(image.id);
      } catch (error) {
        this.deps.log.warn("could not remove an image", {
          id: image.id,
          error: formatError(error),
        });
        continue;
      }
      this.deps.log.info("removed an unused image", {
        image: image.repoTags[0] ?? image.id,
        bytes: image.size,
      });
      freedBytes += Number(image.size);
    }
    return freedBytes;
  }
}

/** Formats a number of bytes as upstream's event does, such as "9.8 GiB". */
function formatSize(bytes: number): string {
  const power = [1, 2, 3, 4].findLast((each) => bytes >= 1024 ** each);
  return power ? `${(bytes / 1024 ** power).toFixed(1)} ${"KMGT"[power - 1]}iB` : `${bytes} B`;
}
