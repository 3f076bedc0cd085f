import type { Clock, Logger } from "@flotilla/base";

const INTERVAL_MS = 10_000;

/**
 * Returns a function that logs why a client's credentials were rejected, because the client is only
 * told "Unauthorized". Anyone who can connect can cause this, so each reason is logged at most once
 * in ten seconds, with the number of lines that were suppressed before. A reason must not contain
 * text of the client's choice.
 */
export function rejectionLog(clock: Clock, log: Logger): (reason: string) => void {
  const logged = new Map<string, { atMs: number; suppressed: number }>();
  return (reason) => {
    const nowMs = clock.monotonic();
    const last = logged.get(reason);
    if (last && nowMs - last.atMs < INTERVAL_MS) {
      last.suppressed++;
      return;
    }
    logged.set(reason, { atMs: nowMs, suppressed: 0 });
    const suppressed = last?.suppressed;
    log.error("Unable to authenticate the request", {
      error: reason,
      ...(suppressed ? { suppressed } : {}),
    });
  };
}
