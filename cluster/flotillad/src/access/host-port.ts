import { createServer, type Server } from "node:net";
import { ignoreErrorCodes } from "@flotilla/base";
import type { InheritedDescriptor } from "@flotilla/supervisor";

const PORT_ATTEMPTS = 200;

function listen(port: number, host: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen({ host, port, exclusive: true }, () => resolve(server));
  });
}

/** A listening socket on the host, to be inherited by another process. */
export interface HeldPort extends InheritedDescriptor {
  port: number;
}

/**
 * Binds the first free port starting at `preferredPort`. The port stays bound, so a cluster that
 * starts concurrently picks another one.
 * @throws Error if 200 consecutive ports are in use
 */
export async function choosePort(preferredPort: number, host: string): Promise<HeldPort> {
  for (let port = preferredPort; port < preferredPort + PORT_ATTEMPTS; port++) {
    const listener = await listeningDescriptor(port, host).catch(
      ignoreErrorCodes("EADDRINUSE", "EACCES"),
    );
    if (listener) return { ...listener, port };
  }
  throw new Error(
    `no free port on ${host} from ${preferredPort} to ${preferredPort + PORT_ATTEMPTS - 1}: give one with --api-port`,
  );
}

/**
 * Opens a listening socket for a process that runs in another network namespace. A socket stays in
 * the namespace in which it was opened, so that process accepts connections to the host's port
 * directly, without another process in between.
 */
export async function listeningDescriptor(
  port: number,
  host: string,
): Promise<InheritedDescriptor> {
  const server = await listen(port, host);
  // Connections that arrive before the other process inherits the socket are closed. Clients can
  // retry.
  server.on("connection", (socket) => socket.destroy());
  // Only the server's internal handle exposes the file descriptor, and Node's types omit it.
  const handle = (server as unknown as { _handle: { fd: number } })._handle;
  return { fd: handle.fd, release: () => void server.close() };
}
