import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { apiError, Pods } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import { keepAlive } from "@flotilla/rpc";
import { FakeClock, until } from "@flotilla/testing";
import { HEALTH_CHECK } from "./client-go.ts";
import { encode } from "./codec.ts";
import { configureComponent } from "./component-config.ts";
import { createClient } from "./create-client.ts";
import type { ClientConfig } from "./kubeconfig.ts";
import { LeaderElector } from "./leader-election/elector.ts";
import { reflect } from "./reflector.ts";
import type { HttpRequest } from "./rest/http-transport.ts";

const CONFIG: ClientConfig = {
  server: "https://cp2:6443",
  grpcServers: [],
  tls: {},
  credentials: { kind: "none" },
};
const DEFAULT_FLAGS = { "api-failover": false };
const LEASE_TIMES = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 };

async function* stream(body: object) {
  yield encode(body);
}

/** Connects a component to a server that responds with `respond`, and records when it is asked. */
function setUp(
  t: TestContext,
  respond: (request: HttpRequest, count: number) => Promise<object>,
  isClusterStarting = false,
) {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  const timesMs: number[] = [];
  const http = {
    async request(request: HttpRequest) {
      const body = await respond(request, timesMs.push(clock.monotonic() - startMs));
      return { status: "code" in body ? Number(body.code) : 200, headers: {}, body: stream(body) };
    },
    close() {},
  };

  const random = { next: () => 0, bytes: (length: number) => new Uint8Array(length) };
  const deps = { clock, random, log: silentLogger, readFile: () => "", http };
  const client = createClient(
    deps,
    configureComponent(CONFIG, DEFAULT_FLAGS, { isClusterStarting }),
  );
  return { ...deps, client, timesMs, signal: t.signal };
}

test("a component only uses the host in its kubeconfig, unless it has --api-failover", () => {
  const grpcServers = ["cp1:6444", "cp2:6444"];
  const listServers = (server: string, flags = DEFAULT_FLAGS) =>
    configureComponent({ ...CONFIG, server, grpcServers }, flags, {}).grpcServers;

  assert.deepEqual(listServers("https://cp2:6443"), ["cp2:6444"]);
  assert.deepEqual(listServers("https://[fd00::1]:6443"), ["[fd00::1]:10443"]);
  assert.deepEqual(listServers("https://cp2:6443", { "api-failover": true }), grpcServers);
});

const BUSY = apiError("TooManyRequests", "busy", { retryAfterSeconds: 1 }).status;
for (const [verb, failure, attempts] of [
  ["get", new Error("read ECONNRESET"), 11],
  ["get", new Error("connect ECONNREFUSED"), 1],
  ["delete", new Error("read ECONNRESET"), 1],
  ["delete", apiError("Timeout", "etcd is slow").status, 1],
  ["delete", BUSY, 11],
] as const) {
  test(`${verb} is sent ${attempts} time(s) if it fails with "${failure.message}"`, async (t) => {
    const { clock, client, timesMs } = setUp(t, async (_, count) => {
      if (count === 1) return {};
      if (failure instanceof Error) throw failure;
      return failure;
    });
    await client.get(Pods, "a");

    await Promise.all([assert.rejects(client[verb](Pods, "a")), clock.advanceAsync(20_000)]);
    assert.equal(timesMs.length - 1, attempts);
  });
}

test("a refused watch backs off from 800 ms to 30 s", async (t) => {
  const deps = setUp(t, async (_, count) => {
    if (count > 1) throw new Error("connect ECONNREFUSED");
    return { metadata: { resourceVersion: "1" } };
  });

  void reflect(deps, Pods, {}, { replace() {}, apply() {} }, deps.signal);
  await deps.clock.advanceAsync(100_000);
  assert.deepEqual(deps.timesMs, [0, 0, 800, 2400, 5600, 12_000, 24_800, 50_400, 80_400]);
});

test("a component that starts without the API backs off, unless the whole cluster is starting", async (t) => {
  const listAttemptsMs = async (isClusterStarting: boolean) => {
    const refuse = () => Promise.reject(new Error("connect ECONNREFUSED"));
    const deps = setUp(t, refuse, isClusterStarting);
    void reflect(deps, Pods, {}, { replace() {}, apply() {} }, deps.signal);
    await deps.clock.advanceAsync(3_000);
    return deps.timesMs;
  };

  assert.deepEqual(await listAttemptsMs(false), [0, 800, 2400]);
  assert.deepEqual(await listAttemptsMs(true), [0, 50, 150, 350, 750, 1550]);
});

for (const [releaseOnCancel, holder] of [
  [true, ""],
  [false, "a"],
] as const) {
  test(`after a shutdown with releaseOnCancel=${releaseOnCancel}, the lease's holder is "${holder}"`, async (t) => {
    let lease = { metadata: { name: "x" }, spec: { holderIdentity: "" } };
    const deps = setUp(
      t,
      async ({ body }) => (lease = body ? JSON.parse(String(Buffer.from(body))) : lease),
    );
    const config = { namespace: "n", name: "x", identity: "a", ...LEASE_TIMES, releaseOnCancel };
    const elector = new LeaderElector(deps, config);

    const stop = new AbortController();
    assert.equal(await elector.run(stop.signal, () => stop.abort()), "stopped");
    assert.equal(lease.spec.holderIdentity, holder);
  });
}

test("a leader gives a silent server two attempts of 5 s, and then loses its lease", async (t) => {
  const deps = setUp(t, async ({ signal }, count) => {
    if (count <= 2) return { metadata: { name: "x" }, spec: {} };
    return new Promise((_, reject) =>
      signal?.addEventListener("abort", () => reject(signal.reason)),
    );
  });
  const elector = new LeaderElector(deps, {
    namespace: "n",
    name: "x",
    identity: "a",
    ...LEASE_TIMES,
  });

  const result = elector.run(deps.signal, () => {});
  await until(() => elector.isLeader());
  await deps.clock.advanceAsync(11_999);
  assert.equal(elector.isLeader(), true);

  await deps.clock.advanceAsync(1);
  assert.equal(elector.isLeader(), false);
  assert.equal(await result, "lost");
  assert.deepEqual(deps.timesMs, [0, 0, 2000, 7000]);
});

test("a connection is closed 45 s after the server fell silent", (t) => {
  const clock = new FakeClock();
  const connection = { activityCount: 0, ping() {}, close: t.mock.fn() };
  t.after(keepAlive(connection, clock, HEALTH_CHECK));

  connection.activityCount++;
  clock.advance(44_000);
  assert.equal(connection.close.mock.callCount(), 0);

  clock.advance(3_000);
  assert.equal(connection.close.mock.callCount(), 1);
});
