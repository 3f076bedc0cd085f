import { isPodTerminating, type Pod } from "@flotilla/api";
import { podKey } from "@flotilla/api/scheduling/index.ts";
import { Backoff, type Clock, type Random } from "@flotilla/base";
import BTreeModule from "sorted-btree";
import type { ClusterEvent } from "./plugin.ts";

// sorted-btree is a CommonJS package with a default export, which Node nests one level deeper than bundlers do.
// biome-ignore lint/suspicious/noExplicitAny: the package's CommonJS default export isn't typed for ES modules
const BTree = ((BTreeModule as any).default ?? BTreeModule) as typeof import("sorted-btree").default;

/** First and longest delay after a failed attempt. */
export interface QueueBackoff {
  initial_ms: number;
  max_ms: number;
}
/** An unschedulable pod is tried again after this time even without any relevant event. */
const UNSCHEDULABLE_LIMIT_MS = 5 * 60_000;
/**
 * After a pod was taken early in vain, no pod is taken early for this long. Most events help none of the pods that they revive, so
 * without a pause a few pods that fit nowhere would keep the scheduler of a lively cluster busy.
 */
const EARLY_PAUSE_MS = 100;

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
  /** Whether the pod may be taken before its back-off ends. This only holds until it is taken. */
  early: boolean;
  /** Whether the last attempt has ended with an error. */
  erred: boolean;
  /** Whether the pod has changed since it was last taken. */
  changed: boolean;
}

/**
 * Owns the pods that wait for a node. Invariants:
 * 1. A pod is in one place, and in the collection that belongs to this place.
 * 2. A pod that was taken by `pop` returns by `failed` or `retry`, or leaves by `remove`.
 * 3. Pods are taken by priority, and pods of the same priority by the time since they were added or last failed.
 * 4. A pod is only taken before its back-off ends if no other pod is ready, and if an event has revived it (KEP-5142). After an
 *    error it always waits, since that back-off protects the API server.
 * 5. A change between `pop` and `failed` counts as if it had come afterwards, because extenders may have answered before it.
 */
export class Queue {
  private readonly entries = new Map<string, Entry>();
  private readonly active = new BTree<[negativePriority: number, order: number], Entry>(undefined, compare);
  private readonly waiting = { backoff: new Set<Entry>(), unschedulable: new Set<Entry>() };
  private readonly backoff: Backoff;
  private readonly clock: Clock;
  private readonly interested: (plugin: string, event: ClusterEvent) => boolean;
  /** The events since the last pod was taken. */
  private readonly recent = new Set<ClusterEvent>();
  private order = 0;
  /** No pod is taken early before this time. */
  private earlyFrom_ms = 0;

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
      const fresh: Entry = { pod, order: this.order++, place: { at: "taken" }, until_ms: 0, early: false, erred: false, changed: false };
      this.entries.set(key, fresh);
      this.move(fresh, { at: "active" });
      return;
    }
    const { place } = entry;
    this.move(entry, { at: "taken" }); // the pod's priority, and with it its position, may have changed
    entry.pod = pod;
    this.move(entry, place);
    entry.changed ||= changed;
    if (changed) this.tryAgain(pod);
  }

  /** Lets an unschedulable pod be tried again without an event, after the rest of its back-off. */
  tryAgain(pod: Pod): void {
    const entry = this.entries.get(podKey(pod));
    if (entry?.place.at === "unschedulable") this.revive(entry);
  }

  remove(pod: Pod): void {
    const key = podKey(pod);
    const entry = this.entries.get(key);
    if (!entry) return;
    this.move(entry, { at: "taken" });
    this.entries.delete(key);
    this.backoff.reset(key);
  }

  /** Whether the pod has been neither bound nor deleted since it was taken. */
  wantsNode(pod: Pod): boolean {
    const entry = this.entries.get(podKey(pod));
    return entry !== undefined && !isPodTerminating(entry.pod);
  }

  /** Whether the back-off after the pod's last failure is still running. For a taken pod this means that it was taken early. */
  isBackingOff(pod: Pod): boolean {
    return this.clock.monotonic() < (this.entries.get(podKey(pod))?.until_ms ?? 0);
  }

  /** Takes and returns the next pod to schedule, or returns undefined if none is ready. */
  pop(): Pod | undefined {
    this.wake();
    const first = this.active.minKey();
    const best = first ? this.active.get(first) : this.firstEarly();
    if (!best) return undefined;
    best.early = false;
    best.changed = false;
    this.recent.clear();
    this.move(best, { at: "taken" });
    return best.pod;
  }

  /**
   * Returns a taken pod for which no node was found. It then waits for an event that one of the rejecting plug-ins listens to.
   */
  failed(pod: Pod, plugins: ReadonlySet<string>): void {
    const entry = this.taken(pod, false);
    if (!entry) return;
    this.move(entry, { at: "unschedulable", since_ms: this.clock.monotonic(), plugins });
    if (entry.changed || [...this.recent].some((event) => this.mayHelp(event, plugins))) this.revive(entry);
  }

  /** Lets a pod that has returned by `failed` skip its back-off once it is revived. Returns true if it has been revived already. */
  allowEarly(pod: Pod): boolean {
    const entry = this.entries.get(podKey(pod));
    if (!entry || entry.place.at === "taken" || entry.place.at === "active") return false;
    entry.early = !entry.erred;
    return entry.place.at === "backoff";
  }

  /** Returns a taken pod after an error, such as a failed bind. It is tried again after the back-off. */
  retry(pod: Pod): void {
    const entry = this.taken(pod, true);
    if (entry) this.move(entry, { at: "backoff", until_ms: entry.until_ms });
  }

  /** Reports a change in the cluster. Pods that may fit now are tried again, at the latest after the rest of their back-off. */
  moved(event: ClusterEvent): void {
    this.recent.add(event);
    for (const entry of [...this.waiting.unschedulable]) {
      if (entry.place.at === "unschedulable" && this.mayHelp(event, entry.place.plugins)) this.revive(entry);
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
    for (const entry of this.waiting.backoff) next = Math.min(next, dueAt(entry), entry.early ? this.earlyFrom_ms : next);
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

  /** Whether the event may help a pod that these plug-ins have rejected. Without any nodes there are none, and every event may help. */
  private mayHelp(event: ClusterEvent, plugins: ReadonlySet<string>): boolean {
    return plugins.size === 0 || [...plugins].some((plugin) => this.interested(plugin, event));
  }

  private taken(pod: Pod, erred: boolean): Entry | undefined {
    const key = podKey(pod);
    const entry = this.entries.get(key);
    if (entry?.place.at !== "taken") return undefined; // deleted or bound meanwhile
    const now = this.clock.monotonic();
    if (this.isBackingOff(pod)) this.earlyFrom_ms = now + EARLY_PAUSE_MS;
    entry.order = this.order++;
    entry.until_ms = now + this.backoff.next(key);
    entry.erred = erred;
    return entry;
  }

  private firstEarly(): Entry | undefined {
    if (this.clock.monotonic() < this.earlyFrom_ms) return undefined;
    let first: Entry | undefined;
    for (const entry of this.waiting.backoff) {
      if (entry.early && (!first || compare(rank(entry), rank(first)) < 0)) first = entry;
    }
    return first;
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
  return [-(pod.spec.priority ?? 0), order];
}

function compare(a: [number, number], b: [number, number]): number {
  return a[0] - b[0] || a[1] - b[1];
}
