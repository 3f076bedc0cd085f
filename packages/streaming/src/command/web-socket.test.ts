import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { WebSocket } from "ws";
import type { CommandStatus } from "./client.ts";
import { acceptWebSocketCommand } from "./web-socket.ts";

const FAILURE = {
  kind: "Status",
  apiVersion: "v1",
  metadata: {},
  status: "Failure",
  code: 500,
  message: "exit code 3",
};
const SUCCESS = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code: 200 };

/** Returns what a client of `protocol` receives on the error channel. */
async function received(protocol: string, status: CommandStatus): Promise<string[]> {
  const server = createServer();
  server.on("upgrade", async (request, socket, head) =>
    (await acceptWebSocketCommand(request, socket, head)).finish(status),
  );
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const socket = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`, [
    protocol,
  ]);
  const got: string[] = [];
  socket.on("message", (data: Buffer) => got.push(data.toString()));
  await new Promise((resolve) => socket.once("close", resolve));
  server.close();
  assert.equal(socket.protocol, protocol);
  return got;
}

test("the exit status is sent as a Status, or as a plain error string to the oldest clients", async () => {
  for (const protocol of ["v5.channel.k8s.io", "v4.channel.k8s.io"]) {
    assert.deepEqual(await received(protocol, FAILURE), [`\x03${JSON.stringify(FAILURE)}`]);
    assert.deepEqual(await received(protocol, SUCCESS), [`\x03${JSON.stringify(SUCCESS)}`]);
  }
  assert.deepEqual(await received("channel.k8s.io", FAILURE), ["\x03exit code 3"]);
  assert.deepEqual(await received("channel.k8s.io", SUCCESS), []);
});
