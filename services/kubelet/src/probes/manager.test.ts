import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:net";
import { test } from "node:test";
import type { Container } from "@flotilla/api";
import { type Clock, seededRandom } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";
import { eventually, FakeClock, freePort } from "@flotilla/testing";
import type { Pod } from "../pods/pod.ts";
import { FakeRuntime } from "../testing/fake-runtime.ts";
import { createProbeClient } from "./client.ts";
import { ProbeManager } from "./manager.ts";

const SYSTEM_POD = { metadata: { uid: "u", namespace: "kube-system" } } as Pod;

test("a container that failed its liveness probe isn't probed again while it terminates", async () => {
  const clock = new FakeClock();
  const runtime = new FakeRuntime();
  runtime.execCode = () => 1;
  const failures: string[] = [];
  const event = (_pod: Pod, _container: Container, _reason: string, message: string) =>
    failures.push(message.split(" ")[0]!);
  const probes = new ProbeManager({
    clock,
    random: seededRandom(1),
    probeClient: createProbeClient(runtime),
    changed() {},
    event,
  });

  const probe = { exec: { command: ["check"] }, periodSeconds: 1, failureThreshold: 2 };
  const container = { name: "c", livenessProbe: probe, readinessProbe: probe } as Container;
  probes.add({ metadata: { uid: "u" } } as Pod, container, "id", "10.0.0.1", clock.now());

  for (let second = 0; second < 5; second++) {
    clock.advance(1000);
    await new Promise(setImmediate);
  }
  assert.equal(probes.liveness("id"), false);
  assert.equal(failures.filter((kind) => kind === "Liveness").length, 2);
  assert.ok(failures.filter((kind) => kind === "Readiness").length > 3);
});

test("a command that can't be run is reported, but doesn't affect the probe result", async () => {
  const clock = new FakeClock();
  const runtime = new FakeRuntime();
  runtime.execCode = () => {
    throw new RpcError(Code.UNKNOWN, "no such file");
  };
  const messages = new Set<string>();
  const event = (_pod: Pod, _container: Container, _reason: string, message: string) =>
    messages.add(message);
  const probes = new ProbeManager({
    clock,
    random: seededRandom(1),
    probeClient: createProbeClient(runtime),
    changed() {},
    event,
  });

  const container = {
    name: "c",
    livenessProbe: { exec: { command: ["check"] }, periodSeconds: 1, failureThreshold: 2 },
  } as Container;
  probes.add({ metadata: { uid: "u" } } as Pod, container, "id", "10.0.0.1", clock.now());

  for (let second = 0; second < 5; second++) {
    clock.advance(1000);
    await new Promise(setImmediate);
  }
  assert.notEqual(probes.liveness("id"), false);
  assert.deepEqual(
    [...messages],
    [
      "Liveness probe errored and resulted in unknown state: rpc error: code = Unknown desc = no such file",
    ],
  );
  probes.close();
});

test("while the cluster starts, a system container is ready as soon as it listens, and only the regular probes before count as failures", async (t) => {
  const clock = new FakeClock();
  const port = await freePort();
  const failures: string[] = [];
  const event = (_pod: Pod, _container: Container, _reason: string, message: string) =>
    failures.push(message);
  const results: boolean[] = [];
  const probes = new ProbeManager({
    clock,
    random: seededRandom(1),
    probeClient: createProbeClient(new FakeRuntime()),
    isClusterStarting: () => true,
    changed() {},
    event,
    probed: ({ success }) => results.push(success),
  });
  t.after(() => probes.close());

  const probe = { tcpSocket: { port }, periodSeconds: 10 };
  const container = {
    name: "c",
    startupProbe: { ...probe, failureThreshold: 2 },
    readinessProbe: probe,
  } as Container;

  const at = async (ms: number, what: string, check: () => boolean) => {
    clock.advance(ms);
    await eventually(what, check);
  };

  probes.add(SYSTEM_POD, container, "id", "127.0.0.1", clock.now());
  await at(0, "the first probe has failed", () => failures.length === 1);

  // Two extra probes fail as well. If they counted, the container would have reached its threshold.
  for (const ms of [100, 200]) {
    clock.advance(ms);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  assert.deepEqual([failures.length, probes.startup("id")], [1, undefined]);

  const server = createServer().listen(port, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  await at(400, "the startup probe has succeeded", () => probes.startup("id") === true);
  await at(0, "the readiness probe follows at once", () => probes.readiness("id") === true);
  assert.deepEqual(results, [false, true, true]);
});

test("a container that has passed its startup probe still counts as started while its pod is being stopped", () => {
  const clock = new FakeClock();
  const probes = new ProbeManager({
    clock,
    random: seededRandom(1),
    probeClient: createProbeClient(new FakeRuntime()),
    changed() {},
    event() {},
  });
  const probe = { exec: { command: ["check"] } };
  const container = { name: "c", startupProbe: probe, livenessProbe: probe } as Container;
  probes.add({ metadata: { uid: "u" } } as Pod, container, "id", "10.0.0.1", clock.now(), {
    started: true,
  });
  probes.stopLiveness("u");
  assert.deepEqual([probes.startup("id"), probes.liveness("id")], [true, undefined]);
  probes.close();
});

test("a readiness probe waits for its initial delay, even if the startup probe succeeds earlier", async () => {
  const clock = new FakeClock();
  const probeClient = createProbeClient(new FakeRuntime());
  const probes = new ProbeManager({
    clock,
    random: seededRandom(1),
    probeClient,
    changed() {},
    event() {},
  });

  const exec = { command: ["check"] };
  const container = {
    name: "c",
    startupProbe: { exec },
    readinessProbe: { exec, initialDelaySeconds: 30 },
  } as Container;
  probes.add({ metadata: { uid: "u" } } as Pod, container, "id", "10.0.0.1", clock.now());

  const after = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      clock.advance(1000);
      await new Promise(setImmediate);
    }
    return [probes.startup("id"), probes.readiness("id")];
  };

  assert.deepEqual(await after(29), [true, false]);
  assert.deepEqual(await after(2), [true, true]);
});

test("a failed probe counts even if its timer fires a moment early, as Node's timers do", async () => {
  const fake = new FakeClock();
  const clock: Clock = {
    now: () => fake.now(),
    monotonic: () => fake.monotonic(),
    setTimeout: (fn, ms) => fake.setTimeout(fn, Math.max(0, ms - 1)),
    setInterval: (fn, ms) => fake.setInterval(fn, ms),
  };
  const runtime = new FakeRuntime();
  const exitCodes = [0, 1];
  runtime.execCode = () => exitCodes.shift() ?? 0;
  const probes = new ProbeManager({
    clock,
    random: seededRandom(1),
    probeClient: createProbeClient(runtime),
    changed() {},
    event() {},
  });

  const container = {
    name: "c",
    livenessProbe: { exec: { command: ["check"] }, periodSeconds: 1, failureThreshold: 1 },
  } as Container;
  probes.add({ metadata: { uid: "u" } } as Pod, container, "id", "10.0.0.1", clock.now());

  for (const ms of [0, 999]) {
    fake.advance(ms);
    await new Promise(setImmediate);
  }
  assert.deepEqual([exitCodes, probes.liveness("id")], [[], false]);
  probes.close();
});

test("other containers, and later ones, are probed when upstream probes them", async () => {
  let isClusterStarting = true;
  const clock = new FakeClock();
  const timesMs: number[] = [];
  const tcpConnect = async () => {
    timesMs.push(clock.now());
    throw new Error("refused");
  };
  const probes = new ProbeManager({
    clock,
    random: seededRandom(1),
    probeClient: { ...createProbeClient(new FakeRuntime()), tcpConnect },
    isClusterStarting: () => isClusterStarting,
    changed() {},
    event() {},
  });

  const listProbeSeconds = async (pod: Pod, name: string, initialDelaySeconds = 0) => {
    const startMs = clock.now();
    const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 10, initialDelaySeconds };
    probes.add(pod, { name, readinessProbe }, "id", "10.0.0.1", startMs);
    for (let step = 0; step <= 150; step++) {
      clock.advance(step === 0 ? 0 : 100);
      await new Promise(setImmediate);
    }
    probes.remove("id");
    return timesMs.splice(0).map((atMs) => (atMs - startMs) / 1000);
  };

  const userPod = { metadata: { uid: "v", namespace: "default" } } as Pod;
  assert.deepEqual(await listProbeSeconds(userPod, "a"), [0, 1, 11]);
  assert.deepEqual(await listProbeSeconds(userPod, "b", 5), [11]);
  assert.ok((await listProbeSeconds(SYSTEM_POD, "a")).includes(0.1));

  isClusterStarting = false;
  assert.deepEqual(await listProbeSeconds(SYSTEM_POD, "b"), [0, 1, 11]);
});
