import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock, freePort, until } from "@flotilla/testing";
import { createApiServer } from "./backends.ts";
import { Balancer } from "./balancer.ts";
import { HAPROXY_DEFAULTS } from "./health.ts";

const newClient = () =>
  Object.assign(new PassThrough(), { setNoDelay: () => {} }) as unknown as Socket;

function setUp(t: TestContext, clock: FakeClock, ports: number[], settings = HAPROXY_DEFAULTS) {
  const servers = ports.map((port) => createApiServer(`127.0.0.1:${port}`, settings));
  const debug = t.mock.fn();
  const balancer = new Balancer(servers, settings, clock, { ...silentLogger, debug });
  return { balancer, servers, refusals: debug.mock };
}

/** Both servers count as up, but the first one has just died. */
async function setUpDeadServer(t: TestContext, clock: FakeClock, settings = HAPROXY_DEFAULTS) {
  const port = await freePort();
  const server = createServer((socket) => socket.on("error", () => {}).resume());
  await once(server.listen(port, "127.0.0.1"), "listening");
  t.after(() => server.close());

  const result = setUp(t, clock, [await freePort(), port], settings);
  for (const { health } of result.servers) health.record(true);
  return result;
}

test("by default, a dead server's share of connections fails until three checks have", async (t) => {
  const clock = new FakeClock();
  const { balancer, servers, refusals } = await setUpDeadServer(t, clock);

  const unlucky = newClient();
  void balancer.handle(unlucky);
  for (let attempt = 1; attempt <= 3; attempt++) {
    await until(() => refusals.callCount() === attempt);
    servers[0]!.health.record(false);
    clock.advance(1000);
  }
  await until(() => unlucky.destroyed);

  for (const client of [newClient(), newClient()]) {
    t.after(() => client.destroy());
    await balancer.handle(client);
  }
  assert.equal(refusals.callCount(), 4);
  assert.equal(servers[1]!.sessions.size, 0, "no connection is closed if the server fails");
});

test("with redispatch, a refused connection goes to another server", async (t) => {
  const settings = { ...HAPROXY_DEFAULTS, redispatch: true, shutdownSessions: true };
  const { balancer, servers, refusals } = await setUpDeadServer(t, new FakeClock(), settings);
  const client = newClient();
  t.after(() => client.destroy());

  await balancer.handle(client);
  assert.deepEqual([refusals.callCount(), servers[1]!.sessions.size], [1, 1]);
});

test("waiting clients share the retries of a backend that is down, and all get through when it is up", async (t) => {
  const port = await freePort();
  const clock = new FakeClock();
  const { balancer, refusals } = setUp(t, clock, [port]);
  const clients = Array.from({ length: 5 }, newClient);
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
  const { balancer, refusals } = setUp(t, clock, [port]);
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
