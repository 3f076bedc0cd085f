import type { Clock, Timer } from "@flotilla/base";
import type { Connection } from "./stream.ts";

export interface KeepaliveOptions {
  /** Idle time after which a ping is sent. */
  idleMs: number;
  /** The connection is closed if the ping isn't acknowledged within this time. */
  timeoutMs: number;
}

/** Idle time is measured with this resolution, which is cheaper than a timer for each frame. */
const MAX_TICK_MS = 2_000;

/**
 * Closes the connection if the peer is dead, for example after a power failure. Returns a function
 * that stops the checks.
 */
export function keepAlive(
  connection: Pick<Connection, "activityCount" | "ping"> & { close(error: Error): void },
  clock: Clock,
  { idleMs, timeoutMs }: KeepaliveOptions,
): () => void {
  const tickMs = Math.min(idleMs, MAX_TICK_MS);
  let silentMs = 0;
  let activityCount = connection.activityCount;
  let timeout: Timer | undefined;
  const timer = clock.setInterval(() => {
    silentMs = connection.activityCount === activityCount ? silentMs + tickMs : 0;
    activityCount = connection.activityCount;
    if (silentMs < idleMs || timeout) return;
    timeout = clock.setTimeout(
      () => connection.close(new Error(`keepalive ping not acknowledged within ${timeoutMs} ms`)),
      timeoutMs,
    );
    connection.ping(() => {
      timeout?.cancel();
      timeout = undefined;
    });
  }, tickMs);
  return () => {
    timer.cancel();
    timeout?.cancel();
  };
}
