// Forwards connections into an isolated network namespace, as Docker Desktop does for published
// ports:
//   forward.ts listen DIR PORT…    in the client's namespace: from 127.0.0.1:PORT to the Unix socket DIR/PORT
//   forward.ts connect DIR PORT…   in the engine's namespace: from that socket to 127.0.0.1:PORT
import { createConnection, createServer } from "node:net";
import { join } from "node:path";
import { join as joinSockets } from "@flotilla/streaming";

const [side, dir = "", ...ports] = process.argv.slice(2);

for (const port of ports) {
  const tcp = { host: "127.0.0.1", port: Number(port) };
  const unix = { path: join(dir, port) };
  const [from, to] = side === "listen" ? [tcp, unix] : [unix, tcp];
  createServer({ allowHalfOpen: true }, (socket) =>
    joinSockets(socket, createConnection({ ...to, allowHalfOpen: true })),
  ).listen(from);
}
