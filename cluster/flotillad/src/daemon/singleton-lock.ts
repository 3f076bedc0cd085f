import { createServer, type Server } from "node:net";
import { type Clock, waitFor } from "@flotilla/base";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";

const RETRY_MS = 50;

/**
 * Returns the name of the abstract Unix socket that serves as the cluster's singleton lock. Only
 * one process can bind it, and the kernel releases it when that process exits for any reason.
 */
export const singletonLockName = (stateDir: string): string => `flotillad ${stateDir}`;

/**
 * Ensures that a cluster has only one flotillad, since two would both restart the same kubelets.
 * Resolves to true if this process got the lock, and to false if another flotillad is serving. If
 * the holder isn't serving, it is starting up or shutting down, so this waits.
 */
export async function acquireSingletonLock(
  name: string,
  controlSocket: string,
  clock: Clock,
): Promise<boolean> {
  const holder = await waitFor(clock, { intervalMs: RETRY_MS }, async () => {
    if (await tryLock(name)) return "this process";
    if (await acceptsConnections(controlSocket)) return "another flotillad";
    return undefined;
  });
  return holder === "this process";
}

/**
 * Resolves to the server that holds the lock until it is closed, or to undefined if the lock is
 * taken.
 */
export function tryLock(name: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    // The watchdog connects to this socket, and detects that flotillad has exited when the
    // connection closes.
    const server = createServer((socket) => socket.on("error", () => {}).unref());
    server.once("error", (error: NodeJS.ErrnoException) =>
      error.code === "EADDRINUSE" ? resolve(undefined) : reject(error),
    );
    server.listen({ path: `\0${name}` }, () => resolve(server));
    server.unref();
  });
}
