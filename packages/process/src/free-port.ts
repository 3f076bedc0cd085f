import type { AddressInfo, Server } from "node:net";

const TRIES = 200;

/**
 * Listens on the first free port from `requested` on, and returns it.
 * @throws Error if 200 ports in a row are taken
 */
export async function listenOnFreePort(
  server: Server,
  host: string,
  requested: number,
): Promise<number> {
  for (let port = requested; port < requested + TRIES; port++) {
    const error = await new Promise<NodeJS.ErrnoException | undefined>((resolve) => {
      server.once("error", resolve);
      server.listen({ host, port, exclusive: true }, () => {
        server.off("error", resolve);
        resolve(undefined);
      });
    });
    if (!error) return (server.address() as AddressInfo).port;
    if (error.code !== "EADDRINUSE" && error.code !== "EACCES") throw error;
  }
  throw new Error(`no free port on ${host} from ${requested} to ${requested + TRIES - 1}`);
}
