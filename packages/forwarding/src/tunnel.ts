import { connect, createServer, type Server, type Socket } from "node:net";

const ANSWER_BYTES_MAX = 1024;

/** Connects to an address inside the cluster's network, which only the relay can reach. @throws Error with the relay's reason */
export function connectInside(forwardSocket: string, target: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path: forwardSocket, allowHalfOpen: true });
    let seen = Buffer.alloc(0);
    const fail = (error: Error) => {
      socket.destroy();
      reject(error);
    };
    const closed = () => fail(new Error("the relay closed the connection"));
    const read = () => {
      for (let chunk = socket.read() as Buffer | null; chunk; chunk = socket.read() as Buffer | null) {
        seen = Buffer.concat([seen, chunk]);
        const at = seen.indexOf(10);
        if (at < 0 && seen.length < ANSWER_BYTES_MAX) continue;
        const answer = seen.subarray(0, at).toString("utf8");
        if (answer !== "OK") return fail(new Error(answer.replace(/^ERROR /, "")));
        socket.off("readable", read);
        socket.off("error", fail);
        socket.off("close", closed);
        if (at + 1 < seen.length) socket.unshift(seen.subarray(at + 1));
        return resolve(socket);
      }
    };
    socket.once("error", fail);
    socket.once("close", closed);
    socket.on("readable", read);
    socket.write(`CONNECT ${target}\n`);
  });
}

/** Makes a server that forwards each connection into the cluster's network, to the first of `targets()` that accepts it. */
export function forwardServer(forwardSocket: string, targets: () => readonly string[] | Promise<readonly string[]>): Server {
  return createServer({ allowHalfOpen: true, pauseOnConnect: true }, (client) => {
    client.on("error", () => client.destroy());
    void (async () => {
      for (const target of await targets()) {
        // Whatever is wrong with this target, the next one is tried. If none is left, the client sees its connection closed.
        const inside = await connectInside(forwardSocket, target).catch(() => undefined);
        if (inside) return joinSockets(client, inside);
      }
      client.destroy();
    })();
  });
}

/** Makes a server that forwards each connection to an address (host:port) that this machine reaches itself. */
export const directServer = (address: string): Server =>
  createServer({ allowHalfOpen: true }, (client) => {
    const { hostname, port } = new URL(`tcp://${address}`);
    client.on("error", () => client.destroy());
    joinSockets(client, connect({ host: hostname.replace(/^\[|\]$/g, ""), port: Number(port), allowHalfOpen: true }));
  });

/** Passes everything on in both directions. When one connection ends, so does the other. */
function joinSockets(client: Socket, inside: Socket): void {
  inside.on("error", () => client.destroy());
  inside.on("close", () => client.destroy());
  client.on("close", () => inside.destroy());
  client.pipe(inside);
  inside.pipe(client);
}
