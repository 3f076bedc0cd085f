import type { Clock, Timer } from "@flotilla/base";
import type { Connection } from "./stream.ts";

export interface KeepaliveOptions {
  /** Idle time after which a ping is sent. */
  idleMs: number;
  /** The connection is closed if the ping isn't acknowledged within this time. */
  timeoutMs: number;
}

/**
 * Closes the connection if the peer is dead, for example after a power failure. Returns a function
 * that stops the checks.
 */
export function keepAlive(
  connection: Connection,
  clock: Clock,
  { idleMs, timeoutMs }: KeepaliveOptions,
): () => void {
  let activityCount = connection.activityCount;
  let timeout: Timer | undefined;
  const timer = clock.setInterval(() => {
    const idle = connection.activityCount === activityCount;
    activityCount = connection.activityCount;
    if (!idle || timeout) return;
    timeout = clock.setTimeout(
      () => connection.close(new Error(`keepalive ping not acknowledged within ${timeoutMs} ms`)),
      timeoutMs,
    );
    connection.ping(() => {
      timeout?.cancel();
      timeout = undefined;
    });
  }, idleMs);
  return () => {
    timer.cancel();
    timeout?.cancel();
  };
}
