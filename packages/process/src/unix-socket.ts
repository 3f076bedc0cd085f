import { rmSync } from "node:fs";
import { connect, type Server } from "node:net";

/**
 * Returns whether a process accepts connections on this unix socket. The file alone may be left
 * over from one that was killed.
 */
export function acceptsConnections(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}

/**
 * Listens on a unix socket. Removes the socket's file first, in case a process that has died left
 * it behind.
 */
export async function listenUnix(server: Server, path: string): Promise<void> {
  rmSync(path, { force: true });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(path, resolve);
  });
}
