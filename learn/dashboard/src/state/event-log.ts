// A bounded buffer of events, oldest first. Evicted events can be fetched again.
import type { ClusterEvent } from "@flotilla/recording";

const LIMIT = 60_000;

export class EventLog {
  private readonly events: ClusterEvent[] = [];

  get all(): readonly ClusterEvent[] {
    return this.events;
  }

  /** Adds events in any order. They must not duplicate existing ones. */
  add(events: readonly ClusterEvent[]): void {
    if (events.length === 0) return;
    let last = this.events.at(-1)?.at ?? 0;
    let isInOrder = true;
    // Append in place, because there may be many frames per second.
    for (const event of events) {
      isInOrder &&= event.at >= last;
      last = event.at;
      this.events.push(event);
    }
    if (!isInOrder) this.events.sort((a, b) => a.at - b.at);
    if (this.events.length > LIMIT) this.events.splice(0, this.events.length - LIMIT);
  }

  clear(): void {
    this.events.length = 0;
  }

  /** Returns the events with from <= at < to. */
  between(from: number, to: number): readonly ClusterEvent[] {
    return this.events.slice(this.firstAt(from), this.firstAt(to));
  }

  private firstAt(at: number): number {
    let low = 0;
    let high = this.events.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.events[middle]!.at < at) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
