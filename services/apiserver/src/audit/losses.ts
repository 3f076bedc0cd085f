import type { Clock, Logger } from "@flotilla/base";
import type { AuditMetrics } from "./metrics.ts";

/** Reports that a plugin has lost events, and why. */
export type ReportLoss = (plugin: string, count: number, error: Error) => void;

/**
 * Minimum interval between log lines per plugin, since thousands of events are lost while a
 * receiver is down.
 */
const LOG_INTERVAL_MS = 1_000;

/** Counts lost events, and logs their number at most once a second. */
export function reportLosses(clock: Clock, log: Logger, metrics: AuditMetrics): ReportLoss {
  const unlogged = new Map<string, { count: number; lastMs: number }>();
  return (plugin, count, error) => {
    metrics.lost(plugin, count);
    const now = clock.monotonic();
    const state = unlogged.get(plugin) ?? { count: 0, lastMs: Number.NEGATIVE_INFINITY };
    unlogged.set(plugin, state);
    state.count += count;
    if (now - state.lastMs < LOG_INTERVAL_MS) return;
    log.error("audit events were lost", { plugin, events: state.count, error: error.message });
    state.count = 0;
    state.lastMs = now;
  };
}
