import { isPodTerminating, type Pod } from "@flotilla/api";
import { podKey } from "@flotilla/api/scheduling/index.ts";
import { Backoff, type Clock, getOrInsert, type Random } from "@flotilla/base";
import BTreeModule from "sorted-btree";
import type { ClusterEvent } from "./plugin.ts";

// sorted-btree is a CommonJS package with a default export, which Node nests one level deeper than
// bundlers do.
// biome-ignore lint/suspicious/noExplicitAny: the package's CommonJS default export isn't typed for ES modules
const BTree = ((BTreeModule as any).default ??
  BTreeModule) as typeof import("sorted-btree").default;

/** Initial and maximum backoff after a failed attempt. */
export interface QueueBackoff {
  initialMs: number;
  maxMs: number;
}
/** An unschedulable pod is retried after this time even without any relevant event. */
const MAX_IN_UNSCHEDULABLE_MS = 5 * 60_000;
/**
 * After a pod that was popped early has failed again, no pod is popped early for this long. Most
 * events help none of the pods that they requeue, so without a pause a few unschedulable pods would
 * keep the scheduler of a high-churn cluster busy.
 */
const EARLY_RETRY_DELAY_MS = 100;

/**
 * Stands for the plugin that rejected a pod if there are no nodes at all. Every event may help such
 * a pod.
 */
const NO_PLUGIN = "";

type QueueState =
  | { at: "active" }
  | { at: "backoff"; untilMs: number }
  | { at: "unschedulable"; sinceMs: number; plugins: readonly string[] }
  | { at: "inFlight" };

interface Entry {
  pod: Pod;
  /**
   * The pod's position among pods of the same priority. Increases with each new pod and each
   * failure, so that a pod that always fails can't starve the others.
   */
  order: number;
  state: QueueState;
  /** End of the backoff after the last failure. */
  untilMs: number;
  /**
   * Whether the pod may be popped before its backoff expires. This only holds until it is popped.
   */
  early: boolean;
  /** Whether the last attempt failed with an error. */
  errored: boolean;
  /** Whether the pod has changed since it was last popped. */
  changed: boolean;
  /** When the pod entered the queue, on the monotonic clock. */
  readonly queuedMs: number;
  /** How often the pod has been popped. */
  attempts: number;
}

/**
 * Owns the pending pods, in upstream's three queues: active (activeQ), backoff (backoffQ) and
 * unschedulable. Invariants:
 * 1. A pod is in one state, and in the collection that belongs to this state.
 * 2. A pod returned by `pop` is in flight until it is requeued by `failed` or `retry`, or dropped
 *    by `remove`.
 * 3. Pods are popped by priority, and pods of the same priority by the time since they were added
 *    or last failed.
 * 4. A pod is only popped before its backoff expires if no other pod is ready, and if an event has
 *    requeued it (KEP-5142). After an error it always waits, since that backoff protects the API
 *    server.
 * 5. A change between `pop` and `failed` counts as if it had come afterwards, because extenders may
 *    have responded before it.
 */
export class SchedulingQueue {
  private readonly entries = new Map<string, Entry>();
  private readonly active = new BTree<[negativePriority: number, order: number], Entry>(
    undefined,
    compare,
  );
  private readonly waiting = { backoff: new Set<Entry>(), unschedulable: new Set<Entry>() };
  /**
   * The unschedulable pods by each plugin that has rejected them, so that an event only visits
   * those that it may help.
   */
  private readonly rejectedBy = new Map<string, Set<Entry>>();
  /** No backoff ends before this time. */
  private firstBackoffEndMs = Number.POSITIVE_INFINITY;
  private readonly backoff: Backoff;
  private readonly clock: Clock;
  private readonly interested: (plugin: string, event: ClusterEvent) => boolean;
  /** The events since the last pod was popped. */
  private readonly recent = new Set<ClusterEvent>();
  private order = 0;
  /** No pod is popped early before this time. */
  private earlyFromMs = 0;

  constructor(
    deps: { clock: Clock; random: Random },
    interested: (plugin: string, event: ClusterEvent) => boolean,
    backoff: QueueBackoff,
  ) {
    this.clock = deps.clock;
    this.backoff = new Backoff(backoff, deps.random);
    this.interested = interested;
  }

  /**
   * Adds or updates a pending pod. If it is unschedulable and `changed` is true, it is requeued.
   */
  set(pod: Pod, { changed }: { changed: boolean }): void {
    const key = podKey(pod);
    const entry = this.entries.get(key);

    if (!entry) {
      const fresh: Entry = {
        pod,
        order: this.order++,
        state: { at: "inFlight" },
        untilMs: 0,
        early: false,
        errored: false,
        changed: false,
        queuedMs: this.clock.monotonic(),
        attempts: 0,
      };
      this.entries.set(key, fresh);
      this.move(fresh, { at: "active" });
      return;
    }

    const isActive = entry.state.at === "active";
    // The pod's priority, and with it its position, may have changed.
    if (isActive) this.move(entry, { at: "inFlight" });
    entry.pod = pod;
    if (isActive) this.move(entry, { at: "active" });

    entry.changed ||= changed;
    if (changed) this.activate(pod);
  }

  /** Requeues an unschedulable pod without an event, after the rest of its backoff. */
  activate(pod: Pod): void {
    const entry = this.entries.get(podKey(pod));
    if (entry?.state.at === "unschedulable") this.requeue(entry);
  }

  remove(pod: Pod): void {
    const key = podKey(pod);
    const entry = this.entries.get(key);
    if (!entry) return;
    this.move(entry, { at: "inFlight" });
    this.entries.delete(key);
    this.backoff.reset(key);
  }

  /** Returns whether the pod has been neither bound nor deleted since it was popped. */
  wantsNode(pod: Pod): boolean {
    const entry = this.entries.get(podKey(pod));
    return entry !== undefined && !isPodTerminating(entry.pod);
  }

  /**
   * Returns when a pending pod entered the queue and how often it has been popped, or undefined if
   * it is no longer pending.
   */
  history(pod: Pod): Readonly<Pick<Entry, "queuedMs" | "attempts">> | undefined {
    return this.entries.get(podKey(pod));
  }

  /**
   * Returns whether the backoff after the pod's last failure is still running. For an in-flight pod
   * this means that it was popped early.
   */
  isBackingOff(pod: Pod): boolean {
    return this.clock.monotonic() < (this.entries.get(podKey(pod))?.untilMs ?? 0);
  }

  /**
   * Returns the next pod to schedule and marks it as in flight, or returns undefined if none is
   * ready.
   */
  pop(): Pod | undefined {
    this.wake();
    const first = this.active.minKey();
    const best = first ? this.active.get(first) : this.firstEarly();
    if (!best) return undefined;
    best.early = false;
    best.changed = false;
    best.attempts++;
    this.recent.clear();
    this.move(best, { at: "inFlight" });
    return best.pod;
  }

  /**
   * Marks an in-flight pod as unschedulable. It then waits for an event that one of the rejecting
   * plugins is registered for.
   */
  failed(pod: Pod, plugins: ReadonlySet<string>): void {
    const entry = this.recordFailure(pod, { errored: false });
    if (!entry) return;
    const names = plugins.size > 0 ? [...plugins] : [NO_PLUGIN];
    this.move(entry, { at: "unschedulable", sinceMs: this.clock.monotonic(), plugins: names });
    if (
      entry.changed ||
      [...this.recent].some((event) => names.some((plugin) => this.mayHelp(event, plugin)))
    ) {
      this.requeue(entry);
    }
  }

  /**
   * Lets a pod that was passed to `failed` skip its backoff once it is requeued. Returns true if it
   * has been requeued already.
   */
  allowEarly(pod: Pod): boolean {
    const entry = this.entries.get(podKey(pod));
    if (!entry || entry.state.at === "inFlight" || entry.state.at === "active") return false;
    entry.early = !entry.errored;
    return entry.state.at === "backoff";
  }

  /** Requeues an in-flight pod with backoff after an error, such as a failed bind. */
  retry(pod: Pod): void {
    const entry = this.recordFailure(pod, { errored: true });
    if (entry) this.move(entry, { at: "backoff", untilMs: entry.untilMs });
  }

  /**
   * Reports a cluster event (upstream's MoveAllToActiveOrBackoffQueue). Pods that may fit now are
   * retried, at the latest after the rest of their backoff.
   */
  onClusterEvent(event: ClusterEvent): void {
    this.recent.add(event);
    for (const [plugin, entries] of this.rejectedBy) {
      if (this.mayHelp(event, plugin)) for (const entry of entries) this.requeue(entry);
    }
  }

  /**
   * Returns the milliseconds until the next pod becomes ready without an event. Returns 0 if one is
   * ready, undefined if none will be.
   */
  nextWakeMs(): number | undefined {
    if (this.active.size > 0) return 0;
    const now = this.clock.monotonic();
    let next = Number.POSITIVE_INFINITY;
    for (const entry of this.waiting.backoff) {
      next = Math.min(next, dueAt(entry), entry.early ? this.earlyFromMs : next);
    }
    // The set is in the order of insertion, so its first pod is the next one due.
    for (const entry of this.waiting.unschedulable) {
      next = Math.min(next, dueAt(entry));
      break;
    }
    return Number.isFinite(next) ? Math.max(0, next - now) : undefined;
  }

  sizes(): Record<"active" | "backoff" | "unschedulable", number> {
    return {
      active: this.active.size,
      backoff: this.waiting.backoff.size,
      unschedulable: this.waiting.unschedulable.size,
    };
  }

  private mayHelp(event: ClusterEvent, plugin: string): boolean {
    return plugin === NO_PLUGIN || this.interested(plugin, event);
  }

  private recordFailure(pod: Pod, { errored }: { errored: boolean }): Entry | undefined {
    const key = podKey(pod);
    const entry = this.entries.get(key);
    if (entry?.state.at !== "inFlight") return undefined; // deleted or bound meanwhile
    const now = this.clock.monotonic();
    if (this.isBackingOff(pod)) this.earlyFromMs = now + EARLY_RETRY_DELAY_MS;
    entry.order = this.order++;
    entry.untilMs = now + this.backoff.next(key);
    entry.errored = errored;
    return entry;
  }

  private firstEarly(): Entry | undefined {
    if (this.clock.monotonic() < this.earlyFromMs) return undefined;
    let first: Entry | undefined;
    for (const entry of this.waiting.backoff) {
      if (entry.early && (!first || compare(rank(entry), rank(first)) < 0)) first = entry;
    }
    return first;
  }

  private requeue(entry: Entry): void {
    const due = entry.untilMs <= this.clock.monotonic();
    this.move(entry, due ? { at: "active" } : { at: "backoff", untilMs: entry.untilMs });
  }

  private wake(): void {
    const now = this.clock.monotonic();
    for (const entry of this.waiting.unschedulable) {
      if (dueAt(entry) > now) break; // the others were added later
      this.move(entry, { at: "active" });
    }
    if (now < this.firstBackoffEndMs) return;
    this.firstBackoffEndMs = Number.POSITIVE_INFINITY;
    for (const entry of this.waiting.backoff) {
      if (dueAt(entry) <= now) {
        this.move(entry, { at: "active" });
      } else {
        this.firstBackoffEndMs = Math.min(this.firstBackoffEndMs, dueAt(entry));
      }
    }
  }

  private move(entry: Entry, state: QueueState): void {
    const before = entry.state;
    if (before.at === "active") {
      this.active.delete(rank(entry));
    } else if (before.at !== "inFlight") {
      this.waiting[before.at].delete(entry);
    }
    if (before.at === "unschedulable") {
      for (const plugin of before.plugins) this.rejectedBy.get(plugin)?.delete(entry);
    }
    entry.state = state;
    if (state.at === "active") {
      this.active.set(rank(entry), entry);
    } else if (state.at !== "inFlight") {
      this.waiting[state.at].add(entry);
    }
    if (state.at === "unschedulable") {
      for (const plugin of state.plugins) {
        getOrInsert(this.rejectedBy, plugin, () => new Set()).add(entry);
      }
    }
    if (state.at === "backoff") {
      this.firstBackoffEndMs = Math.min(this.firstBackoffEndMs, state.untilMs);
    }
  }
}

function dueAt({ state }: Entry): number {
  if (state.at === "backoff") return state.untilMs;
  return state.at === "unschedulable" ? state.sinceMs + MAX_IN_UNSCHEDULABLE_MS : 0;
}

function rank({ pod, order }: Entry): [number, number] {
  return [-(pod.spec.priority ?? 0), order];
}

function compare(a: [number, number], b: [number, number]): number {
  return a[0] - b[0] || a[1] - b[1];
}
