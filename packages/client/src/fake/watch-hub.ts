import { apiError } from "@flotilla/api";
import type { WatchEvent } from "../client.ts";

interface Entry {
  version: number;
  // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
  event: WatchEvent<any>;
}

/** Keeps the events of one resource and delivers them to its watches. */
export class WatchHub {
  private readonly history: Entry[] = [];
  private compacted = 0;
  private readonly wake = new Set<() => void>();
  private epoch = 0;
  /** How many events of the history may be delivered. */
  private limit = Number.POSITIVE_INFINITY;

  // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
  publish(version: number, event: WatchEvent<any>): void {
    this.history.push({ version, event });
    this.notify();
  }

  /** Forgets all events up to `version`. Watches that start before it then fail with Expired. */
  compact(version: number): void {
    this.compacted = version;
  }

  /** Closes every open watch, as a restarting server does. */
  disconnect(): void {
    this.epoch++;
    this.notify();
  }

  /**
   * Withholds all further events.
   * @returns a function that delivers them
   */
  hold(): () => void {
    this.limit = this.history.length;
    return () => {
      this.limit = Number.POSITIVE_INFINITY;
      this.notify();
    };
  }

  // biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
  async *watch(from: number, signal?: AbortSignal): AsyncGenerator<WatchEvent<any>> {
    if (from < this.compacted) {
      throw apiError("Expired", `too old resource version: ${from} (${this.compacted})`);
    }
    const epoch = this.epoch;
    let position = this.history.findIndex((e) => e.version > from);
    if (position < 0) position = this.history.length;
    while (!signal?.aborted && epoch === this.epoch) {
      const next = position < this.limit ? this.history[position] : undefined;
      if (next) {
        position++;
        yield structuredClone(next.event);
      } else {
        await this.changed(signal);
      }
    }
  }

  private changed(signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        this.wake.delete(done);
        signal?.removeEventListener("abort", done);
        resolve();
      };
      this.wake.add(done);
      signal?.addEventListener("abort", done, { once: true });
    });
  }

  private notify(): void {
    for (const wake of [...this.wake]) wake();
  }
}
