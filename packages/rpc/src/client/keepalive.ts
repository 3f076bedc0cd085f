import type { Clock, Timer } from "@flotilla/base";
import type { Connection } from "./stream.ts";

export interface KeepaliveOptions {
  /** Idle time after which a ping is sent. */
  idle_ms: number;
  /** The connection is closed if the ping isn't acknowledged within this time. */
  timeout_ms: number;
}

/** Closes the connection if the peer is dead, for example after a power failure. Returns a function that stops the checks. */
export function keepAlive(connection: Connection, clock: Clock, { idle_ms, timeout_ms }: KeepaliveOptions): () => void {
  let activityCount = connection.activityCount;
  let timeout: Timer | undefined;
  const timer = clock.setInterval(() => {
    const idle = connection.activityCount === activityCount;
    activityCount = connection.activityCount;
    if (!idle || timeout) return;
    timeout = clock.setTimeout(() => connection.close(new Error(`keepalive ping not acknowledged within ${timeout_ms} ms`)), timeout_ms);
    connection.ping(() => {
      timeout?.cancel();
      timeout = undefined;
    });
  }, idle_ms);
  return () => {
    timer.cancel();
    timeout?.cancel();
  };
}
