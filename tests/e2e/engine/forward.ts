// Carries connections out of a network namespace that nobody can reach, as Docker Desktop does for the ports that it publishes:
//   forward.ts listen FOLDER PORT…    in the client's namespace: 127.0.0.1:PORT leads to the unix socket FOLDER/PORT
//   forward.ts connect FOLDER PORT…   in the engine's namespace: that socket leads to 127.0.0.1:PORT
import { createConnection, createServer } from "node:net";
import { join } from "node:path";
import { join as joinSockets } from "@flotilla/streaming";

const [side, dir = "", ...ports] = process.argv.slice(2);

for (const port of ports) {
  const [tcp, unix] = [{ host: "127.0.0.1", port: Number(port) }, { path: join(dir, port) }];
  const [from, to] = side === "listen" ? [tcp, unix] : [unix, tcp];
  createServer({ allowHalfOpen: true }, (socket) => joinSockets(socket, createConnection({ ...to, allowHalfOpen: true }))).listen(from);
}
