import assert from "node:assert/strict";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, createServer, Socket } from "node:net";
import { type TestContext, test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createCa } from "@flotilla/pki";
import { listenOn } from "@flotilla/process";
import { eventually, FakeClock, freePort } from "@flotilla/testing";
import { createApiServer } from "./backends.ts";
import { HAPROXY_DEFAULTS } from "./health.ts";
import { Probe } from "./probe.ts";

const LONG_MS = 10_000;

/** Starts to probe an API server that has one session. */
function startProbe(t: TestContext, clock: FakeClock, port: number, other?: "ready" | "down") {
  const server = createApiServer(`127.0.0.1:${port}`, HAPROXY_DEFAULTS);
  const session = new Socket();
  server.sessions.add(session);
  const peer = createApiServer("127.0.0.1:1", HAPROXY_DEFAULTS);
  peer.health.record(other === "ready");

  const probe = new Probe(server, other ? [server, peer] : [server], HAPROXY_DEFAULTS, {
    clock,
    log: silentLogger,
  });
  t.after(() => probe.stop());
  probe.start();
  return { session, reports: t.mock.method(server.health, "record").mock };
}

/**
 * Probes an API server once. Returns whether its connections were closed.
 * @param elapsedMs how far the clock advances while it doesn't respond
 */
async function isCut(
  t: TestContext,
  port: number,
  elapsedMs: number,
  other?: "ready" | "down",
): Promise<boolean> {
  const clock = new FakeClock();
  const { session, reports } = startProbe(t, clock, port, other);
  clock.advance(elapsedMs);
  await eventually("the probe has ended", () => reports.callCount() > 0);
  return session.destroyed;
}

test("connections to an unresponsive API server are only closed if another one is ready", async (t) => {
  const server = createServer((socket) => void socket.on("error", () => {})).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await eventually("it listens", () => server.listening);
  const { port } = server.address() as AddressInfo;
  assert.equal(await isCut(t, port, LONG_MS), false);
  assert.equal(await isCut(t, port, LONG_MS, "down"), false);
  assert.equal(await isCut(t, port, LONG_MS, "ready"), true);
});

test("connections to an unreachable API server are closed, even if it is the only one", async (t) => {
  assert.equal(await isCut(t, await freePort(), 0), true);
});

test("connections are closed after six seconds without etcd, but not during a shutdown", async (t) => {
  const clock = new FakeClock();
  let failing = "shutdown";
  const pair = createCa("test", { nowMs: clock.now(), random: seededRandom(1) });
  const server = createHttpsServer(pair, (_, response) =>
    response.writeHead(500).end(`[-]${failing} failed`),
  );
  const listening = await listenOn(server, "127.0.0.1", 0);
  t.after(() => listening.close());

  const { session, reports } = startProbe(t, clock, listening.port, "ready");
  const probeFor = async (durationMs: number) => {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 1000) {
      await eventually("a probe has ended", () => reports.callCount() > 0);
      reports.resetCalls();
      clock.advance(1000);
    }
  };

  await probeFor(LONG_MS);
  failing = "etcd";
  await probeFor(5000);
  assert.equal(session.destroyed, false);

  await probeFor(4000);
  assert.ok(session.destroyed);
});
