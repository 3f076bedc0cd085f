import { deleteOldest } from "@flotilla/base";

/**
 * An Event that the server has stored. Only this much of it is kept, since a component remembers
 * thousands.
 */
export interface KnownEvent {
  name: string;
  namespace: string | undefined;
  count: number;
  /** Whether it stands for similar reports with different messages. */
  isCombined: boolean;
}

/** What to do with a report: create an Event, or raise the count of an existing one. */
export type Correlation =
  { kind: "new"; key: string; message: string } | { kind: "again"; key: string; known: KnownEvent };

export interface Report {
  /** Identifies the object that the event is about, including the field path. */
  object: string;
  type: string;
  reason: string;
  message: string;
}

/** Cache sizes and rates of client-go (tools/record). */
const MAX_KEYS = 4_096;
const MAX_SIMILAR = 10;
const SIMILAR_WINDOW_MS = 600_000;
const BURST = 25;
const REFILL_MS = 300_000;
/** Upstream's message prefix for aggregated events. */
export const COMBINED = "(combined from similar events): ";

/**
 * Decides what to do with a report, like client-go's EventCorrelator:
 * - Reports with the same object, reason and message raise the count of one Event.
 * - From the tenth different message on, reports are combined into one Event, until there has been
 *   none for ten minutes.
 * - If a source floods one object, reports are dropped (allowed are 25 at once, then one every five
 *   minutes). Warnings are counted separately, so that a failing probe doesn't hide that its
 *   container was stopped.
 */
export class EventCorrelator {
  private readonly known = new Lru<KnownEvent>(MAX_KEYS);
  private readonly similar = new Lru<{ messages: Set<string>; lastMs: number }>(MAX_KEYS);
  private readonly buckets = new Lru<{ tokens: number; atMs: number }>(MAX_KEYS);

  /**
   * Returns whether a report is within the rate limit. Only those that are get passed to
   * `correlate`.
   */
  allow({ object, type }: Report, nowMs: number): boolean {
    const key = `${object}\n${type}`;
    const bucket = this.buckets.get(key) ?? { tokens: BURST, atMs: nowMs };
    const tokens = Math.min(BURST, bucket.tokens + (nowMs - bucket.atMs) / REFILL_MS);
    const allowed = tokens >= 1;
    this.buckets.set(key, { tokens: allowed ? tokens - 1 : tokens, atMs: nowMs });
    return allowed;
  }

  correlate(report: Report, nowMs: number): Correlation {
    const group = [report.object, report.type, report.reason].join("\n");
    const isAggregated = this.shouldAggregate(group, report.message, nowMs);
    const key = isAggregated ? group : `${group}\n${report.message}`;
    const message = isAggregated ? `${COMBINED}${report.message}` : report.message;
    const known = this.known.get(key);
    return known ? { kind: "again", key, known } : { kind: "new", key, message };
  }

  /** Remembers an event that the server has stored. */
  record(key: string, event: KnownEvent): void {
    this.known.set(key, event);
  }

  forget(key: string): void {
    this.known.delete(key);
  }

  private shouldAggregate(group: string, message: string, nowMs: number): boolean {
    const before = this.similar.get(group);
    const fresh = !before || nowMs - before.lastMs > SIMILAR_WINDOW_MS;
    const entry = fresh ? { messages: new Set<string>(), lastMs: nowMs } : before;
    entry.lastMs = nowMs;
    if (entry.messages.size <= MAX_SIMILAR) entry.messages.add(message);
    this.similar.set(group, entry);
    return entry.messages.size >= MAX_SIMILAR;
  }
}

/** A map with limited size that evicts the least recently used entry. */
class Lru<V> {
  private readonly entries = new Map<string, V>();
  private readonly max: number;

  constructor(max: number) {
    this.max = max;
  }

  get(key: string): V | undefined {
    const value = this.entries.get(key);
    if (value !== undefined) this.set(key, value);
    return value;
  }

  set(key: string, value: V): void {
    this.entries.delete(key);
    this.entries.set(key, value);
    if (this.entries.size > this.max) deleteOldest(this.entries);
  }

  delete(key: string): void {
    this.entries.delete(key);
  }
}
