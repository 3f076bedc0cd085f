import { createServer } from "node:net";
import { type Clock, sleep } from "@flotilla/base";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";

const RETRY_MS = 50;

/**
 * Name of the abstract unix socket on which a cluster's flotillad listens as long as it lives. Only one process can hold
 * the name, and the kernel frees it when that process ends, however it ends.
 */
export const soleName = (stateDir: string): string => `flotillad ${stateDir}`;

/**
 * Makes sure that a cluster has only one flotillad, since two would both restart the same kubelets. Resolves to true if
 * this process is the only one, and to false if another one already answers calls. If another one holds the name but
 * doesn't answer, it is just starting or ending: this function waits until that is decided.
 */
export async function becomeSole(name: string, controlSocket: string, clock: Clock): Promise<boolean> {
  for (;;) {
    if (await hold(name)) return true;
    if (await acceptsConnections(controlSocket)) return false;
    await sleep(clock, RETRY_MS);
  }
}

function hold(name: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    // The watchdog connects to this socket: the end of the connection tells it that flotillad has died.
    const server = createServer((socket) => socket.on("error", () => {}).unref());
    server.once("error", (error: NodeJS.ErrnoException) => (error.code === "EADDRINUSE" ? resolve(false) : reject(error)));
    server.listen({ path: `\0${name}` }, () => resolve(true));
    server.unref();
  });
}
