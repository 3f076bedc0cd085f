import type { ActiveDrill } from "@flotilla/exercise-runner/drills/core";
import type { SavedCluster } from "../dashboard/saved.ts";
import type { KeyValueStore } from "../labs/storage.ts";

/**
 * Maximum number of saved drills. Each tab may have a drill of its own. Each takes a few megabytes,
 * so older ones are dropped.
 */
const MAX_DRILLS = 4;
/** The key of the saved drills' links, most recent first. */
const INDEX = "index";

export interface SavedDrill {
  readonly cluster: SavedCluster;
  readonly drill: ActiveDrill;
}

interface Stored extends SavedDrill {
  /** When the drill was saved, in real Unix milliseconds. */
  readonly savedMs: number;
}

/**
 * Drills with their clusters, by link, so that a reload resumes them. The journals are in the
 * archive that drills share with labs.
 */
export class SavedDrills {
  private readonly storage: KeyValueStore;
  private readonly nowMs: () => number;

  /** @param nowMs returns the real Unix time */
  constructor(storage: KeyValueStore, nowMs: () => number) {
    this.storage = storage;
    this.nowMs = nowMs;
  }

  /**
   * Reads the drill that was saved for a link. The cluster's clock has advanced by the time since
   * it was saved, so closing the tab doesn't stop an exam's clock.
   */
  async read(link: string): Promise<SavedDrill | undefined> {
    const text = await this.storage.read(link);
    if (text === undefined) return undefined;
    const { cluster, drill, savedMs } = JSON.parse(text) as Stored;
    return { drill, cluster: { ...cluster, at: cluster.at + Math.max(0, this.nowMs() - savedMs) } };
  }

  async write(link: string, saved: SavedDrill): Promise<void> {
    const { storage } = this;
    const stored: Stored = { ...saved, savedMs: this.nowMs() };
    storage.write(link, JSON.stringify(stored));
    const known = JSON.parse((await storage.read(INDEX)) ?? "[]") as string[];
    const links = [link, ...known.filter((other) => other !== link)];
    for (const old of links.splice(MAX_DRILLS)) storage.remove(old);
    storage.write(INDEX, JSON.stringify(links));
  }

  remove(link: string): void {
    this.storage.remove(link);
  }
}
