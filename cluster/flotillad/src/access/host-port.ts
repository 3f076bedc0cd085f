import { createServer, type Server } from "node:net";
import { ignoreErrorCodes } from "@flotilla/base";
import type { InheritedDescriptor } from "@flotilla/supervisor";

const TRIES = 200;

function listen(port: number, host: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen({ host, port, exclusive: true }, () => resolve(server));
  });
}

/** A socket that listens on a port of the host, to be handed to another process. */
export interface HeldPort extends InheritedDescriptor {
  port: number;
}

/**
 * Takes the first free port from `wanted` on. The port is held from now on, so that another cluster that starts at the same
 * moment chooses a different one.
 * @throws Error if 200 ports in a row are taken
 */
export async function choosePort(wanted: number, host: string): Promise<HeldPort> {
  for (let port = wanted; port < wanted + TRIES; port++) {
    const held = await listeningDescriptor(port, host).catch(ignoreErrorCodes("EADDRINUSE", "EACCES"));
    if (held) return { ...held, port };
  }
  throw new Error(`no free port on ${host} from ${wanted} to ${wanted + TRIES - 1}: give one with --api-port`);
}

/**
 * Opens a listening socket for a process that runs in another network namespace. A socket stays in the namespace in which it
 * was opened, so that process accepts connections to the host's port directly, without another process in between.
 */
export async function listeningDescriptor(port: number, host: string): Promise<InheritedDescriptor> {
  const server = await listen(port, host);
  // Connections that arrive before the other process has the socket are closed. Clients can try again.
  server.on("connection", (socket) => socket.destroy());
  // Only a server's own handle knows its file descriptor, and Node's types do not name it.
  const handle = (server as unknown as { _handle: { fd: number } })._handle;
  return { fd: handle.fd, release: () => void server.close() };
}
