import { connect, type Socket } from "node:net";
import type { Clock } from "@flotilla/base";

/**
 * The idle time before TCP keepalive probes. A node that loses power doesn't close its connections.
 * Go's dialer and haproxy probe idle ones, too.
 */
const KEEPALIVE_MS = 15_000;

/**
 * Copies bytes in both directions until both sides have closed. If one side fails, the other is
 * closed.
 */
export function splice(a: Socket, b: Socket): void {
  a.setNoDelay(true);
  b.setNoDelay(true);
  a.on("error", () => b.destroy());
  b.on("error", () => a.destroy());
  a.on("close", () => b.destroy());
  b.on("close", () => a.destroy());
  a.pipe(b);
  b.pipe(a);
}

/**
 * Connects to an address.
 * @param localPort by default, the kernel chooses it
 * @throws Error if the connection isn't accepted within `timeoutMs`
 */
export function dial(
  clock: Clock,
  host: string,
  port: number,
  timeoutMs: number,
  localPort?: number,
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host,
      port,
      localPort,
      allowHalfOpen: true,
      keepAlive: true,
      keepAliveInitialDelay: KEEPALIVE_MS,
    });

    const timer = clock.setTimeout(
      () => fail(new Error(`connect ${host}:${port}: no response in ${timeoutMs} ms`)),
      timeoutMs,
    );
    const fail = (error: Error) => {
      timer.cancel();
      socket.destroy();
      reject(error);
    };

    socket.once("error", fail);
    socket.once("connect", () => {
      timer.cancel();
      socket.off("error", fail);
      resolve(socket);
    });
  });
}
