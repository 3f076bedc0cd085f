// Requires: linux, root
import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { describe, type TestContext, test } from "node:test";
import { joinHostPort, seededRandom, silentLogger } from "@flotilla/base";
import { createSockets, Listeners, newCounts } from "@flotilla/forwarding";
import { getTcpInfo, setDropIncoming, setSocketOption } from "@flotilla/linux/tcp.ts";
import { systemClock } from "@flotilla/process";
import { eventually, freePort } from "@flotilla/testing";
import { SilenceMonitor } from "./silence.ts";

const HOST = "127.0.0.1";

const getFd = (socket: net.Socket | net.Server): number => Reflect.get(socket, "_handle").fd;

/** Starts an echo server behind a proxy. */
async function startService(t: TestContext) {
  const server = net.createServer((socket) => {
    t.after(() => socket.destroy());
    socket.on("error", () => {}).pipe(socket);
  });
  await once(server.listen(0, HOST), "listening");
  t.after(() => server.close());

  const deps = { clock: systemClock, log: silentLogger, random: seededRandom(1) };
  const monitor = new SilenceMonitor(deps);
  const removals = t.mock.method(monitor, "remove").mock;
  const listeners = new Listeners(createSockets(systemClock, newCounts()), { ...deps, monitor });
  t.after(() => listeners.closeAll());

  const port = await freePort();
  const backends = [joinHostPort(HOST, (server.address() as net.AddressInfo).port)];
  const rule = { key: "a", protocol: "TCP", address: HOST, port, service: "a", backends } as const;
  listeners.sync(new Map([["a", rule]]));
  await eventually("the proxy listens", () => listeners.listening().length === 1);
  return { server, port, removals };
}

function connect(t: TestContext, port: number): net.Socket {
  const client = net.connect({ host: HOST, port, keepAlive: true, keepAliveInitialDelay: 1000 });
  t.after(() => client.destroy());
  return client;
}

async function waitForSilence(client: net.Socket): Promise<void> {
  setSocketOption(getFd(client), "TCP_KEEPCNT", 127);
  await eventually("probes get no response", () => getTcpInfo(getFd(client)).unanswered >= 2);
}

/** Connects a client, silences its endpoint, and waits until the client meets the silence. */
async function connectAndSilence(t: TestContext) {
  const { server, port, removals } = await startService(t);
  const client = connect(t, port);
  client.write("hello");
  const [[endpoint]] = await Promise.all([once(server, "connection"), once(client, "data")]);
  await eventually("the echo is acknowledged", () => !getTcpInfo(getFd(endpoint)).hasPendingData);

  setDropIncoming(getFd(endpoint), true);
  await waitForSilence(client);
  removals.resetCalls();
  return { client, endpoint, removals };
}

describe("an endpoint is silent", { concurrency: true }, () => {
  test("the client's keepalive times out", async (t) => {
    const { client, endpoint } = await connectAndSilence(t);
    setSocketOption(getFd(client), "TCP_KEEPCNT", 2);

    assert.equal((await once(client, "error"))[0].code, "ETIMEDOUT");
    endpoint.resetAndDestroy();
  });

  test("if it returns, the connection continues without loss", async (t) => {
    const { client, endpoint } = await connectAndSilence(t);
    client.write("meanwhile");
    setDropIncoming(getFd(endpoint), false);

    assert.equal(String((await once(client, "data"))[0]), "meanwhile");
  });

  test("if it has rebooted, a client without keepalive only notices when it sends", async (t) => {
    const { client, endpoint, removals } = await connectAndSilence(t);
    client.setKeepAlive(false);
    setSocketOption(getFd(endpoint), "TCP_REPAIR", 1);
    endpoint.destroy();
    await eventually("the proxy has dropped the connection", () => removals.callCount() > 0);
    assert.equal(getTcpInfo(getFd(client)).isClosed, false);

    client.write("still there?");
    assert.equal((await once(client, "error"))[0].code, "ECONNRESET");
  });

  test("a new connection meets silence too, and works once the endpoint accepts it", async (t) => {
    const { server, port } = await startService(t);
    setDropIncoming(getFd(server), true);
    const client = connect(t, port);
    await once(client, "connect");
    await waitForSilence(client);

    setDropIncoming(getFd(server), false);
    client.write("hello");
    assert.equal(String((await once(client, "data"))[0]), "hello");
  });
});
