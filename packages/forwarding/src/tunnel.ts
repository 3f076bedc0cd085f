import { connect, createServer, type Server, type Socket } from "node:net";

const MAX_RESPONSE_BYTES = 1024;

/**
 * Opens a tunnel through the relay to an address in the cluster network.
 * @throws Error with the relay's reason
 */
export function connectInside(forwardSocket: string, target: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path: forwardSocket, allowHalfOpen: true });
    let received = Buffer.alloc(0);

    const fail = (error: Error) => {
      socket.destroy();
      reject(error);
    };
    const closed = () => fail(new Error("the relay closed the connection"));

    const read = () => {
      for (
        let chunk = socket.read() as Buffer | null;
        chunk;
        chunk = socket.read() as Buffer | null
      ) {
        received = Buffer.concat([received, chunk]);
        const at = received.indexOf("\n");
        if (at < 0 && received.length < MAX_RESPONSE_BYTES) continue;
        const response = received.subarray(0, at).toString("utf8");
        if (response !== "OK") return fail(new Error(response.replace(/^ERROR /, "")));

        socket.off("readable", read);
        socket.off("error", fail);
        socket.off("close", closed);
        if (at + 1 < received.length) socket.unshift(received.subarray(at + 1));
        return resolve(socket);
      }
    };

    socket.once("error", fail);
    socket.once("close", closed);
    socket.on("readable", read);
    socket.write(`CONNECT ${target}\n`);
  });
}

/**
 * Creates a server that tunnels each connection into the cluster network. If there is no target or
 * it doesn't accept, the client's connection is closed. Trying another target would hide a failure
 * that a client in production sees.
 * @param pickTarget returns host:port
 */
export function forwardServer(
  forwardSocket: string,
  pickTarget: () => string | undefined | Promise<string | undefined>,
): Server {
  return createServer({ allowHalfOpen: true, pauseOnConnect: true }, async (client) => {
    client.on("error", () => client.destroy());

    const target = await pickTarget();
    const inside = target && (await connectInside(forwardSocket, target).catch(() => undefined));
    if (inside) {
      joinSockets(client, inside);
    } else {
      client.destroy();
    }
  });
}

/** Creates a server that forwards each connection to a directly reachable address (host:port). */
export const directServer = (address: string): Server =>
  createServer({ allowHalfOpen: true }, (client) => {
    const { hostname, port } = new URL(`tcp://${address}`);
    client.on("error", () => client.destroy());
    joinSockets(
      client,
      connect({ host: hostname.replace(/^\[|\]$/g, ""), port: Number(port), allowHalfOpen: true }),
    );
  });

/** Pipes two sockets to each other. Closing one closes the other. */
export function joinSockets(client: Socket, inside: Socket): void {
  inside.on("error", () => client.destroy());
  inside.on("close", () => client.destroy());
  client.on("close", () => inside.destroy());
  client.pipe(inside);
  inside.pipe(client);
}
