import { once } from "node:events";
import net, { type AddressInfo, isIPv6, type Server, Socket } from "node:net";
import { inNetwork } from "@flotilla/linux/netns/namespace.ts";

/** Opens a connection, like `connect` in node:net. */
export type Connect = (to: { host: string; port: number }) => Socket;

/** Listens on an ephemeral port in another network namespace. Resolves to the port. */
export async function listenIn(network: string, server: Server): Promise<number> {
  inNetwork(network, () => server.listen(0));
  if (!server.listening) await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

/**
 * Connects from another network namespace. A socket belongs to the namespace in which it is bound.
 */
export function connectIn(network: string): Connect {
  return (to) => {
    const host = isIPv6(to.host) ? "::" : "0.0.0.0";
    try {
      const handle = inNetwork(network, () => new net.BoundSocket({ host }));
      return new Socket({ handle }).connect(to);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).syscall !== "bind") throw error;
      return new Socket().destroy(error as Error);
    }
  };
}
