import assert from "node:assert/strict";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { type TestContext, test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createCa } from "@flotilla/pki";
import { listenOn } from "@flotilla/process";
import { eventually, FakeClock, freePort } from "@flotilla/testing";
import { Backends } from "./backends.ts";
import type { Balancer } from "./balancer.ts";
import { Probe } from "./probe.ts";

const LONG_MS = 10_000;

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
  const host = "127.0.0.1";
  const backends = new Backends([{ host, port }, ...(other ? [{ host, port: 1 }] : [])]);
  if (other) backends.report(1, other);
  let cut = false;
  const balancer = {
    activity: "requests",
    closeConnections: () => void (cut = true),
  } as unknown as Balancer;
  const probe = new Probe(0, backends, balancer, clock, silentLogger);
  t.after(() => probe.stop());
  probe.start();
  clock.advance(elapsedMs);
  await eventually("the API server counts as down", () => backends.healthOf(0) === "down");
  return cut;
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

  const backends = new Backends([listening.port, 1].map((port) => ({ host: "127.0.0.1", port })));
  backends.report(1, "ready");
  const reports = t.mock.method(backends, "report").mock;
  const closeConnections = t.mock.fn();
  const probe = new Probe(
    0,
    backends,
    { closeConnections } as unknown as Balancer,
    clock,
    silentLogger,
  );
  t.after(() => probe.stop());
  const probeFor = async (durationMs: number) => {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 1000) {
      await eventually("a probe has ended", () => reports.callCount() > 0);
      reports.resetCalls();
      clock.advance(1000);
    }
  };

  probe.start();
  await probeFor(LONG_MS);
  failing = "etcd";
  await probeFor(5000);
  assert.equal(closeConnections.mock.callCount(), 0);

  await probeFor(4000);
  assert.ok(closeConnections.mock.callCount() > 0);
});
