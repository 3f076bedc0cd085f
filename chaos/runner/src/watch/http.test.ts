import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { type TestContext, test } from "node:test";
import { eventually } from "@flotilla/testing";
import type { RequestDeps } from "./attempt.ts";
import { createHttpClient } from "./client.ts";
import { createHttpConnection } from "./http-connection.ts";

async function connect(t: TestContext, keptAlive: number, listener: RequestListener) {
  const sockets: Socket[] = [];
  const server = createServer({ keepAliveTimeout: 0 }, listener).on("connection", (socket) =>
    sockets.push(socket),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");

  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const client = await createHttpClient({ url, status: 200 }, keptAlive, {
    connectHttp: createHttpConnection,
  } as RequestDeps);
  t.after(() => {
    client.close();
    server.close().closeAllConnections();
  });
  return { sockets, send: (signal = new AbortController().signal) => client.attempt(signal) };
}

test("without kept-alive connections, each request opens one and closes it", async (t) => {
  const { sockets, send } = await connect(t, 0, (_, response) => response.end("ok"));
  for (let i = 0; i < 6; i++) await send();

  assert.equal(sockets.length, 6);
  await eventually("all connections are closed", async () =>
    sockets.every(({ destroyed }) => destroyed),
  );
});

test("kept-alive connections are used in turn", async (t) => {
  const used: Socket[] = [];
  const { sockets, send } = await connect(
    t,
    3,
    ({ socket }, response) => used.push(socket) && response.end("ok"),
  );
  for (let i = 0; i < 6; i++) await send();

  assert.equal(used.map((socket) => sockets.indexOf(socket)).join(""), "012012");
});

test("a response that hangs doesn't delay other requests, and aborting it closes its connection", async (t) => {
  let count = 0;
  const { sockets, send } = await connect(t, 1, (_, response) =>
    count++ === 0 ? response.write("half") : response.end(),
  );
  const timeout = new AbortController();
  const hanging = send(timeout.signal);
  await eventually("the request arrives", async () => count === 1);
  await send();

  timeout.abort();
  await assert.rejects(hanging);
  await eventually("its connection is closed", async () => sockets[0]?.destroyed);
});

test("a request whose connection is closed fails, and isn't retried", async (t) => {
  let count = 0;
  const { send } = await connect(t, 1, ({ socket }, response) =>
    ++count === 2 ? socket.destroy() : response.end(),
  );
  await send();
  await assert.rejects(send());
  await send();

  assert.equal(count, 3);
});
