import type { Socket } from "node:net";
import type { TrackedConnection } from "./types.ts";

/**
 * Relays data between two connections in both directions, propagating half-closes, resets and
 * backpressure.
 */
export function relay(client: Socket, backend: Socket, connection: TrackedConnection): void {
  connection.abort = () => {
    client.resetAndDestroy();
    backend.resetAndDestroy();
  };
  client.on("close", () => connection.onClosed());
  oneWay(client, backend);
  oneWay(backend, client);
  client.resume();
}

function oneWay(from: Socket, to: Socket): void {
  from.on("data", (chunk) => {
    if (!to.write(chunk)) from.pause();
  });
  to.on("drain", () => from.resume());
  from.on("end", () => to.end());
  from.on("error", () => to.resetAndDestroy());
  from.on("close", () => {
    if (!to.writableEnded) to.destroy();
  });
}
