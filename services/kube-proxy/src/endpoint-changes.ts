import { type EndpointSlice, LAST_CHANGE_TRIGGER_TIME } from "@flotilla/api";
import { objectKey } from "@flotilla/client";
import { HEADLESS_LABEL } from "./rules.ts";

/** A change of a pod or Service that has led to an update of an EndpointSlice. */
export interface EndpointChange {
  family: string;
  /** When the pod or Service changed, in milliseconds since the epoch. */
  triggeredMs: number;
}

/**
 * Tracks the changes that are not in effect on this node yet, for the network programming latency
 * SLI. It keeps one change per EndpointSlice, the oldest, so its size is bounded even while rules
 * can't be applied.
 */
export class EndpointChanges {
  private readonly pending = new Map<string, EndpointChange & { sync: number }>();
  private readonly startedMs: number;
  private syncs = 0;

  /**
   * Creates a tracker with no pending changes.
   * @param startedMs earlier changes are ignored, since their latency would only measure how long
   *   kube-proxy wasn't running
   */
  constructor(startedMs: number) {
    this.startedMs = startedMs;
  }

  changed(slice: EndpointSlice, old?: EndpointSlice): void {
    const { annotations, labels } = slice.metadata;
    const time = annotations?.[LAST_CHANGE_TRIGGER_TIME];
    if (time === undefined || time === old?.metadata.annotations?.[LAST_CHANGE_TRIGGER_TIME]) {
      return;
    }
    if (slice.addressType === "FQDN" || labels?.[HEADLESS_LABEL] !== undefined) return;
    const triggeredMs = Date.parse(time);
    const key = objectKey(slice.metadata);
    if (triggeredMs > this.startedMs && !this.pending.has(key)) {
      this.pending.set(key, { family: slice.addressType, triggeredMs, sync: this.syncs + 1 });
    }
  }

  deleted(slice: EndpointSlice): void {
    this.pending.delete(objectKey(slice.metadata));
  }

  /**
   * Marks the start of a sync. Call the result when its rules are in effect: it removes and returns
   * the changes that they contain.
   */
  beginSync(): () => EndpointChange[] {
    const sync = ++this.syncs;
    return () => {
      const applied = [...this.pending].filter(([, change]) => change.sync <= sync);
      for (const [key] of applied) this.pending.delete(key);
      return applied.map(([, { family, triggeredMs }]) => ({ family, triggeredMs }));
    };
  }
}
