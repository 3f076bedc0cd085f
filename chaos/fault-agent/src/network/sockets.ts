import { once } from "node:events";
import { type AddressInfo, isIPv6, type Server, Socket } from "node:net";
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
  // process.binding exists at runtime, but not in Node's types.
  // biome-ignore lint/suspicious/noExplicitAny: Node's internal bindings have no types
  const { TCP, constants } = (process as unknown as { binding(name: string): any }).binding(
    "tcp_wrap",
  );
  return (to) => {
    const handle = new TCP(constants.SOCKET);
    const code = inNetwork(network, () =>
      isIPv6(to.host) ? handle.bind6("::", 0, 0) : handle.bind("0.0.0.0", 0),
    );
    // Node's types lack `handle` and `manualStart`. Reading begins when the socket is connected.
    const socket = new Socket({ handle, manualStart: true } as object);
    return code === 0
      ? socket.connect(to)
      : socket.destroy(new Error(`a socket could not be bound (error ${code})`));
  };
}
