// Requires: linux
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import dgram from "node:dgram";
import { once } from "node:events";
import net from "node:net";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { seededRandom, silentLogger } from "@flotilla/base";
import { systemClock } from "@flotilla/process";
import { eventually, freePort } from "@flotilla/testing";
import type { BalancerOptions } from "./balancer.ts";
import { newCounts } from "./counts.ts";
import { Listeners } from "./listeners.ts";
import { raw } from "./raw-binding.ts";
import type { Rule } from "./rule.ts";
import { createSockets } from "./sockets.ts";
import type { Gate, SourceAddresses, TrackedConnection } from "./types.ts";

/**
 * A loopback address unique to this process. Tests run in parallel, and another one could take a
 * port that was just free.
 */
const HOST = `127.1.${(process.pid >> 8) & 255}.${process.pid & 255}`;

/** Creates one listener on a real loopback socket. The test sets its backends. */
async function setUp(
  t: TestContext,
  protocol: "TCP" | "UDP",
  binding = raw,
  deps: BalancerOptions = {},
) {
  const listeners = new Listeners(createSockets(systemClock, newCounts(), binding), {
    ...deps,
    clock: systemClock,
    random: seededRandom(1),
    log: silentLogger,
  });
  t.after(() => listeners.closeAll());
  const port = await freePort();
  const key = `${protocol} ${HOST}:${port}`;
  const preserveSource = ["127.0.0.0/8"];
  const route = async (...backends: string[]) => {
    listeners.sync(
      new Map<string, Rule>([
        [key, { key, protocol, address: HOST, port, service: "d/a:80", backends, preserveSource }],
      ]),
    );
    await eventually(
      "the rule is applied",
      () => backends.length > 0 === listeners.listening().includes(key),
    );
  };
  return { port, route, listeners };
}

/** Starts a server that sends its name on each connection and then echoes until EOF. */
async function backend(
  t: TestContext,
  name: string,
): Promise<{ address: string; sockets: Set<net.Socket> }> {
  const sockets = new Set<net.Socket>();
  const server = net.createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    socket.write(`${name};`);
    socket.pipe(socket);
  });
  server.listen(0, HOST);
  await once(server, "listening");
  t.after(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { address: `${HOST}:${(server.address() as net.AddressInfo).port}`, sockets };
}

/** Sends `text`, half-closes the connection and returns everything received. */
async function exchange(port: number, text = ""): Promise<string> {
  const socket = net.connect({ port, host: HOST, allowHalfOpen: true });
  socket.end(text);
  let got = "";
  for await (const chunk of socket) got += chunk;
  return got;
}

test("this version of Node has the raw handles that make the relay fast", () => assert.ok(raw));

for (const [how, binding] of [
  ["raw", raw],
  ["net", null],
] as const) {
  test(`${how}: balances connections round-robin and propagates half-closes`, async (t) => {
    const { port, route } = await setUp(t, "TCP", binding);
    const a = await backend(t, "a");
    const b = await backend(t, "b");
    await route(a.address, b.address);
    const responses = [
      await exchange(port, "1"),
      await exchange(port, "2"),
      await exchange(port, "3"),
      await exchange(port, "4"),
    ];
    assert.deepEqual(responses.toSorted(), ["a;1", "a;3", "b;2", "b;4"]);
  });

  test(`${how}: an endpoint that refuses fails its share of the connections`, async (t) => {
    const { port, route } = await setUp(t, "TCP", binding);
    const a = await backend(t, "a");
    await route(a.address, `${HOST}:${await freePort()}`);
    for (let i = 0; i < 2; i++) {
      assert.equal(await exchange(port, "x"), "a;x");
      await assert.rejects(exchange(port));
    }
  });

  test(`${how}: with retries, an endpoint that refuses is skipped`, async (t) => {
    const { port, route } = await setUp(t, "TCP", binding, { retry: true });
    const a = await backend(t, "a");
    const dead = `${HOST}:${await freePort()}`;
    await route(a.address, dead);
    for (let i = 0; i < 4; i++) assert.equal(await exchange(port, "x"), "a;x");
  });

  test(`${how}: connections are refused without endpoints, and reset if all endpoints are down`, async (t) => {
    const { port, route } = await setUp(t, "TCP", binding);
    const a = await backend(t, "a");
    await route(a.address);
    await route();
    await assert.rejects(exchange(port), { code: "ECONNREFUSED" });
    await route(`${HOST}:${await freePort()}`);
    await assert.rejects(exchange(port), { code: "ECONNRESET" });
  });

  test(`${how}: established connections to a removed endpoint stay open`, async (t) => {
    const { port, route, listeners } = await setUp(t, "TCP", binding);
    const a = await backend(t, "a");
    const b = await backend(t, "b");
    await route(a.address);
    const open = net.connect({ port, host: HOST });
    assert.equal(String((await once(open, "data"))[0]), "a;");
    await route(b.address);
    assert.equal(await exchange(port), "b;");
    listeners.sync(new Map());
    open.write("still");
    assert.equal(String((await once(open, "data"))[0]), "still");
    open.destroy();
  });

  test(`${how}: a reset is forwarded in both directions`, async (t) => {
    const { port, route } = await setUp(t, "TCP", binding);
    const a = await backend(t, "a");
    await route(a.address);
    const client = net.connect({ port, host: HOST });
    await once(client, "data");
    const cut = assert.rejects(once([...a.sockets][0]!, "close"), { code: "ECONNRESET" });
    client.resetAndDestroy();
    await cut;
    const second = net.connect({ port, host: HOST });
    await once(second, "data");
    [...a.sockets][1]!.resetAndDestroy();
    const [error] = await once(second, "error");
    assert.equal(error.code, "ECONNRESET");
  });

  test(`${how}: megabytes arrive complete although the reader is slow`, async (t) => {
    const { port, route } = await setUp(t, "TCP", binding);
    const a = await backend(t, "");
    await route(a.address);
    // Concurrent connections would notice if they shared a buffer.
    const transfer = async () => {
      const sent = randomBytes(8 << 20);
      const socket = net.connect({ port, host: HOST, allowHalfOpen: true });
      socket.end(sent);
      await delay(100);
      const received = Buffer.concat(await socket.toArray());
      assert.ok(received.subarray(";".length).equals(sent));
    };
    await Promise.all([transfer(), transfer(), transfer()]);
  });

  test(`${how}: a gate filters a client's endpoints and can abort established connections`, async (t) => {
    const a = await backend(t, "a");
    const b = await backend(t, "b");
    const connections = new Set<TrackedConnection>();
    const gate: Gate = {
      active: true,
      allows: (_, client, target) => client.startsWith("127.") && target === b.address,
      opened(_, client, target) {
        assert.match(client(), /^127\./);
        assert.equal(target, b.address);
        const connection = { abort() {}, onClosed: () => connections.delete(connection) };
        connections.add(connection);
        return connection;
      },
    };
    const { port, route } = await setUp(t, "TCP", binding, { gate, retry: true });
    await route(a.address, b.address);
    for (let i = 0; i < 3; i++) assert.equal(await exchange(port, "x"), "b;x");
    const open = net.connect({ port, host: HOST });
    await once(open, "data");
    const ended = once(open, "error");
    for (const connection of connections) connection.abort();
    assert.equal((await ended)[0].code, "ECONNRESET");
    await eventually("closed connections are untracked", () => connections.size === 0);
  });

  test(`${how}: an endpoint sees the source address chosen for the client, except on hairpin connections`, async (t) => {
    const sourceAddresses: SourceAddresses = {
      of: (client, done) => setImmediate(done, client === "127.0.0.1" ? "127.9.9.9" : undefined),
    };
    const { port, route } = await setUp(t, "TCP", binding, { sourceAddresses });
    const seen = net
      .createServer((socket) => socket.end(`${socket.remoteAddress} ${socket.remotePort}`))
      .listen(0, HOST);
    await once(seen, "listening");
    t.after(() => seen.close());
    await route(`${HOST}:${(seen.address() as net.AddressInfo).port}`);
    const request = async (localAddress: string) => {
      const socket = net.connect({ port, host: HOST, localAddress });
      const { localPort } = await once(socket, "connect").then(() => socket);
      return { response: String((await once(socket, "data"))[0]), localPort };
    };
    const { response, localPort } = await request("127.0.0.1");
    assert.match(response, binding ? new RegExp(`^127.9.9.9 ${localPort}$`) : /^127.9.9.9 /);
    assert.doesNotMatch((await request(HOST)).response, /^127.9.9.9/);
  });

  test(`${how}: binding a port in use is retried until it is free`, async (t) => {
    const { port, route } = await setUp(t, "TCP", binding);
    const a = await backend(t, "a");
    const blocker = net.createServer().listen(port, HOST);
    await once(blocker, "listening");
    const routed = route(a.address);
    await delay(50);
    blocker.close();
    await routed;
    assert.equal(await exchange(port), "a;");
  });
}

test("datagrams and replies are forwarded, and a flow gets another endpoint if its own is removed", async (t) => {
  const { port, route } = await setUp(t, "UDP");
  const server = async (name: string) => {
    const socket = dgram.createSocket("udp4");
    socket.on("message", (data, from) => socket.send(`${name}:${data}`, from.port, from.address));
    socket.bind(0, HOST);
    await once(socket, "listening");
    t.after(() => socket.close());
    return `${HOST}:${socket.address().port}`;
  };
  const a = await server("a");
  const b = await server("b");
  await route(a);
  const client = dgram.createSocket("udp4");
  t.after(() => client.close());
  const request = async (text: string) => {
    client.send(text, port, HOST);
    return String((await once(client, "message"))[0]);
  };
  assert.equal(await request("1"), "a:1");
  assert.equal(await request("2"), "a:2");
  await route(b);
  assert.equal(await request("3"), "b:3");
});

test("an endpoint sees the source address chosen for a UDP client, and no datagram is lost during the lookup", async (t) => {
  const sourceAddresses: SourceAddresses = {
    of: (_client, done) => setImmediate(done, "127.9.9.9"),
  };
  const { port, route } = await setUp(t, "UDP", raw, { sourceAddresses });
  const server = dgram.createSocket("udp4");
  server.on("message", (data, from) =>
    server.send(`${data} ${from.address}`, from.port, from.address),
  );
  server.bind(0, HOST);
  await once(server, "listening");
  const client = dgram.createSocket("udp4");
  t.after(() => [server, client].map((socket) => socket.close()));
  await route(`${HOST}:${server.address().port}`);
  const responses: string[] = [];
  client.on("message", (data) => responses.push(String(data)));
  for (const text of ["1", "2"]) client.send(text, port, HOST);
  await eventually("both get a response", () => responses.length >= 2);
  assert.deepEqual(responses, ["1 127.9.9.9", "2 127.9.9.9"]);
});
