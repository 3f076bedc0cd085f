import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { PassThrough } from "node:stream";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock, freePort, until } from "@flotilla/testing";
import { Backends } from "./backends.ts";
import { Balancer } from "./balancer.ts";

test("waiting clients share the retries of a backend that is down, and all get through when it is up", async (t) => {
  const port = await freePort();
  const clock = new FakeClock();
  const backends = new Backends([{ host: "127.0.0.1", port }]);
  const refusals = t.mock.method(backends, "report").mock;
  const balancer = new Balancer(backends, clock, silentLogger);
  const clients = Array.from(
    { length: 5 },
    () => Object.assign(new PassThrough(), { setNoDelay: () => {} }) as unknown as Socket,
  );
  let connected = 0;
  for (const client of clients) void balancer.handle(client).then(() => connected++);
  await until(() => refusals.callCount() === 5);
  await clock.advance(100);
  await until(() => refusals.callCount() === 6);

  const server = createServer((socket) => socket.on("error", () => {}).resume()).listen(
    port,
    "127.0.0.1",
  );
  t.after(() => {
    for (const client of clients) client.destroy();
    server.close();
  });
  await once(server, "listening");
  await clock.advance(100);
  await until(() => connected > 0);
  await clock.advance(100);
  await until(() => connected === 5);
  assert.deepEqual([refusals.callCount(), clients.some(({ destroyed }) => destroyed)], [6, false]);
});

test("clients wait at the start of an outage, and are disconnected at once when it has lasted long", async (t) => {
  const port = await freePort();
  const clock = new FakeClock();
  const backends = new Backends([{ host: "127.0.0.1", port }]);
  const refusals = t.mock.method(backends, "report").mock;
  const balancer = new Balancer(backends, clock, silentLogger);
  const newClient = () =>
    Object.assign(new PassThrough(), { setNoDelay: () => {} }) as unknown as Socket;
  const [before, early, late] = [newClient(), newClient(), newClient()];
  const server = createServer((socket) => socket.destroy()).listen(port, "127.0.0.1");
  await once(server, "listening");
  await balancer.handle(before);
  before.destroy();
  await once(server.close(), "close");

  void balancer.handle(early);
  await until(() => refusals.callCount() === 1);
  assert.equal(early.destroyed, false);
  early.destroy();
  await clock.advance(31_000);
  void balancer.handle(late);
  await until(() => late.destroyed);
});
