import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import type { LoadBalancerRule } from "@flotilla/forwarding";
import { systemClock, systemRandom } from "@flotilla/process";
import { eventually, FakeClock, freePort } from "@flotilla/testing";
import { HAPROXY_DEFAULTS } from "../health.ts";
import { LoadBalancers, planRules } from "./load-balancers.ts";
import { NodeHealth } from "./node-health.ts";

const rule = (port: number, ...backends: string[]): LoadBalancerRule => ({
  key: `TCP 127.0.0.1:${port}`,
  protocol: "TCP",
  address: "127.0.0.1",
  port,
  service: "d/web:80",
  backends,
  healthPort: 10256,
});

test("nodes that fail their health check get no connections, unless all of them fail it", () => {
  const backends = (...unhealthy: string[]) => {
    const rules = planRules(
      [rule(80, "10.0.0.1:30080", "10.0.0.2:30080")],
      (address) => !unhealthy.includes(address),
    );
    return rules.get("TCP 127.0.0.1:80")!.backends;
  };
  assert.deepEqual(backends(), ["10.0.0.1:30080", "10.0.0.2:30080"]);
  assert.deepEqual(backends("10.0.0.1:10256"), ["10.0.0.2:30080"]);
  assert.deepEqual(backends("10.0.0.1:10256", "10.0.0.2:10256"), [
    "10.0.0.1:30080",
    "10.0.0.2:30080",
  ]);
});

test("a node is unhealthy after three failed checks in a row, and healthy after two that succeed", async () => {
  const clock = new FakeClock();
  const codes: (number | Error)[] = [
    200,
    503,
    200,
    503,
    new Error("no response"),
    503,
    200,
    200,
    200,
  ];
  const changes: [number, boolean][] = [];
  const startMs = clock.monotonic();
  const health: NodeHealth = new NodeHealth(
    clock,
    HAPROXY_DEFAULTS,
    () => changes.push([clock.monotonic() - startMs, health.isHealthy("a:1")]),
    async () => {
      const code = codes.shift()!;
      if (typeof code === "number") return code;
      throw code;
    },
  );
  health.watch(new Set(["a:1"]));
  await clock.advanceAsync(0);
  await clock.advanceAsync(15_000);
  assert.deepEqual(changes, [
    [0, true],
    [10_000, false],
    [14_000, true],
  ]);
  health.watch(new Set());
  await clock.advanceAsync(10_000);
  assert.deepEqual(codes, [200], "without addresses nothing is checked");
});

test("the relay listens for a Service when it gets the rule, and stops when the rule is removed", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-services-"));
  const backend = createServer((socket) => socket.on("error", () => {}).end("hello")).listen(
    0,
    "127.0.0.1",
  );
  await new Promise((resolve) => backend.once("listening", resolve));

  const balancers = new LoadBalancers(
    {
      clock: systemClock,
      random: systemRandom,
      log: silentLogger,
    },
    HAPROXY_DEFAULTS,
  );
  await balancers.serve(join(dir, "services.sock"));
  const control = connect(join(dir, "services.sock"));
  t.after(() => {
    control.destroy();
    balancers.stop();
    backend.close();
    rmSync(dir, { recursive: true });
  });

  const responses = createInterface({ input: control })[Symbol.asyncIterator]();
  const send = async (text: string) => {
    control.write(`${text}\n`);
    return (await responses.next()).value as string;
  };

  const port = await freePort();
  const roundTrip = () =>
    new Promise<string>((resolve) => {
      let got = "";
      const socket = connect(port, "127.0.0.1").setEncoding("utf8");
      socket.on("data", (text) => (got += text));
      socket.on("error", (error) => resolve((error as NodeJS.ErrnoException).code!));
      socket.on("end", () => resolve(got));
    });
  const is = (expected: string) =>
    eventually(expected, async () => ((await roundTrip()) === expected ? true : undefined));

  assert.equal(
    await send(
      JSON.stringify([rule(port, `127.0.0.1:${(backend.address() as AddressInfo).port}`)]),
    ),
    "OK",
  );
  await is("hello");

  assert.match(await send("no JSON"), /^ERROR /);
  await is("hello");

  assert.equal(await send("[]"), "OK");
  await is("ECONNREFUSED");
});

test("the relay survives a flotillad that disconnects before reading the response", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-services-"));
  const path = join(dir, "services.sock");
  const balancers = new LoadBalancers(
    {
      clock: systemClock,
      random: systemRandom,
      log: silentLogger,
    },
    HAPROXY_DEFAULTS,
  );
  await balancers.serve(path);
  t.after(() => {
    balancers.stop();
    rmSync(dir, { recursive: true });
  });
  const dying = connect(path);
  await new Promise((resolve) => dying.write("[]\n".repeat(100), resolve));
  dying.destroy();
  const next = connect(path);
  next.write("[]\n");
  const response = await new Promise((resolve) => next.setEncoding("utf8").once("data", resolve));
  next.destroy();
  assert.equal(response, "OK\n");
});
