import type { Pod } from "@flotilla/api";
import { Backoff, type Clock, type Random } from "@flotilla/base";
import BTreeModule from "sorted-btree";
import { podKey } from "./node-info.ts";
import type { ClusterEvent } from "./plugin.ts";

// sorted-btree is a CommonJS package with a default export, which Node nests one level deeper than bundlers do.
const BTree = ((BTreeModule as any).default ?? BTreeModule) as typeof import("sorted-btree").default;

/** First and longest delay after a failed attempt. */
export interface QueueBackoff {
  initial_ms: number;
  max_ms: number;
}
/** An unschedulable pod is tried again after this time even without any relevant event. */
const UNSCHEDULABLE_LIMIT_MS = 5 * 60_000;

type Place =
  | { at: "active" }
  | { at: "backoff"; until_ms: number }
  | { at: "unschedulable"; since_ms: number; plugins: ReadonlySet<string> }
  | { at: "taken" };

interface Entry {
  pod: Pod;
  /** Increases with each new pod and each failure, so that a pod that always fails can't keep the others waiting. */
  order: number;
  place: Place;
  /** End of the back-off after the last failure. */
  until_ms: number;
}

/**
 * Owns the pods that wait for a node. Invariants:
 * 1. A pod is in one place, and in the collection that belongs to this place.
 * 2. A pod that was taken by `pop` returns by `failed` or `retry`, or leaves by `remove`.
 * 3. Pods are taken by priority, and pods of the same priority by the time since they were added or last failed.
 */
export class Queue {
  private readonly entries = new Map<string, Entry>();
  private readonly active = new BTree<[negativePriority: number, order: number], Entry>(undefined, compare);
  private readonly waiting = { backoff: new Set<Entry>(), unschedulable: new Set<Entry>() };
  private readonly backoff: Backoff;
  private readonly clock: Clock;
  private readonly interested: (plugin: string, event: ClusterEvent) => boolean;
  private order = 0;

  constructor(
    ports: { clock: Clock; random: Random },
    interested: (plugin: string, event: ClusterEvent) => boolean,
    backoff: QueueBackoff,
  ) {
    this.clock = ports.clock;
    this.backoff = new Backoff(backoff, ports.random);
    this.interested = interested;
  }

  /** Adds or updates a pod without a node. If it is unschedulable and `changed` is true, it is tried again. */
  set(pod: Pod, changed: boolean): void {
    const key = podKey(pod);
    const entry = this.entries.get(key);
    if (!entry) {
      const fresh: Entry = { pod, order: this.order++, place: { at: "taken" }, until_ms: 0 };
      this.entries.set(key, fresh);
      this.move(fresh, { at: "active" });
      return;
    }
    const { place } = entry;
    this.move(entry, { at: "taken" }); // the pod's priority, and with it its position, may have changed
    entry.pod = pod;
    this.move(entry, place);
    if (changed && entry.place.at === "unschedulable") this.revive(entry);
  }

  remove(pod: Pod): void {
    const key = podKey(pod);
    const entry = this.entries.get(key);
    if (!entry) return;
    this.move(entry, { at: "taken" });
    this.entries.delete(key);
    this.backoff.reset(key);
  }

  has(pod: Pod): boolean {
    return this.entries.has(podKey(pod));
  }

  /** Takes and returns the next pod to schedule, or returns undefined if none is ready. */
  pop(): Pod | undefined {
    this.wake();
    const first = this.active.minKey();
    const best = first && this.active.get(first);
    if (!best) return undefined;
    this.move(best, { at: "taken" });
    return best.pod;
  }

  /**
   * Returns a taken pod for which no node was found. It then waits for an event that one of the rejecting plug-ins listens to.
   */
  failed(pod: Pod, plugins: ReadonlySet<string>): void {
    const entry = this.taken(pod);
    if (entry) this.move(entry, { at: "unschedulable", since_ms: this.clock.monotonic(), plugins });
  }

  /** Returns a taken pod after an error, such as a failed bind. It is tried again after the back-off. */
  retry(pod: Pod): void {
    const entry = this.taken(pod);
    if (entry) this.move(entry, { at: "backoff", until_ms: entry.until_ms });
  }

  /** Reports a change in the cluster. Pods that may fit now are tried again after the rest of their back-off. */
  moved(event: ClusterEvent): void {
    for (const entry of [...this.waiting.unschedulable]) {
      const { place } = entry;
      if (place.at !== "unschedulable") continue;
      // Without any nodes, no plug-in has rejected the pod, so every event may help.
      if (place.plugins.size === 0 || [...place.plugins].some((p) => this.interested(p, event))) this.revive(entry);
    }
  }

  /**
   * Returns the milliseconds until the next pod becomes ready without an event. Returns 0 if one is ready, undefined if none will
   * be.
   */
  nextWake_ms(): number | undefined {
    if (this.active.size > 0) return 0;
    const now = this.clock.monotonic();
    let next = Number.POSITIVE_INFINITY;
    for (const entry of this.waiting.backoff) next = Math.min(next, dueAt(entry));
    // The set is in the order of insertion, so its first pod is the next one due.
    for (const entry of this.waiting.unschedulable) {
      next = Math.min(next, dueAt(entry));
      break;
    }
    return Number.isFinite(next) ? Math.max(0, next - now) : undefined;
  }

  sizes(): Record<"active" | "backoff" | "unschedulable", number> {
    return { active: this.active.size, backoff: this.waiting.backoff.size, unschedulable: this.waiting.unschedulable.size };
  }

  private taken(pod: Pod): Entry | undefined {
    const key = podKey(pod);
    const entry = this.entries.get(key);
    if (entry?.place.at !== "taken") return undefined; // deleted or bound meanwhile
    entry.order = this.order++;
    entry.until_ms = this.clock.monotonic() + this.backoff.next(key);
    return entry;
  }

  private revive(entry: Entry): void {
    const due = entry.until_ms <= this.clock.monotonic();
    this.move(entry, due ? { at: "active" } : { at: "backoff", until_ms: entry.until_ms });
  }

  private wake(): void {
    const now = this.clock.monotonic();
    for (const set of [this.waiting.backoff, this.waiting.unschedulable]) {
      for (const entry of [...set]) if (dueAt(entry) <= now) this.move(entry, { at: "active" });
    }
  }

  private move(entry: Entry, place: Place): void {
    const before = entry.place.at;
    if (before === "active") this.active.delete(rank(entry));
    else if (before !== "taken") this.waiting[before].delete(entry);
    entry.place = place;
    if (place.at === "active") this.active.set(rank(entry), entry);
    else if (place.at !== "taken") this.waiting[place.at].add(entry);
  }
}

function dueAt({ place }: Entry): number {
  if (place.at === "backoff") return place.until_ms;
  return place.at === "unschedulable" ? place.since_ms + UNSCHEDULABLE_LIMIT_MS : 0;
}

function rank({ pod, order }: Entry): [number, number] {
  return [-(pod.spec!.priority ?? 0), order];
}

function compare(a: [number, number], b: [number, number]): number {
  return a[0] - b[0] || a[1] - b[1];
}
