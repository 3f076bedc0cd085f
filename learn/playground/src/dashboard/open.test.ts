import assert from "node:assert/strict";
import { test } from "node:test";
import { listEntries } from "@flotilla/recording";
import { unpack } from "../scenario/packed.ts";
import { readScenario, type Scenario } from "../scenario/scenario.ts";
import { DEPLOYMENT } from "../testing/deployment.ts";
import { type Opened, openCluster } from "./open.ts";
import type { SavedCluster } from "./saved.ts";

const STEP_MS = 100;
const TIMEOUT_MS = 60_000;

const open = (scenario: Scenario, saved?: SavedCluster): Opened => {
  const opened = openCluster({
    scenario,
    saved,
    seed: 1,
    nowMs: Date.UTC(2026, 0, 1),
    speed: () => 2,
  });
  opened.scenarioDone.catch(() => {}); // the tests that expect a failure check it
  return opened;
};

async function until(what: string, { simulator }: Opened, condition: () => boolean): Promise<void> {
  for (let waitedMs = 0; !condition(); waitedMs += STEP_MS) {
    assert.ok(waitedMs < TIMEOUT_MS, `${what}: not after ${TIMEOUT_MS} ms`);
    await simulator.run(STEP_MS, () => {});
    // Compression runs in real time, not simulated time.
    await new Promise<void>((resolve) => void setImmediate(resolve));
  }
}

async function send<T>(opened: Opened, request: string, body?: unknown, query = ""): Promise<T> {
  let found: { is: T } | undefined;
  void opened.handlers[request]!(new URLSearchParams(query), body, "").then(
    (is) => (found = { is: is as T }),
  );
  await until(`${request} is answered`, opened, () => found !== undefined);
  return found!.is;
}

const entries = <T extends Parameters<typeof listEntries>[1]>({ playground }: Opened, type: T) =>
  new Map(listEntries(playground.observation.live.table, type));
const runningPods = (opened: Opened) =>
  [...entries(opened, "pod").values()].filter(({ status, ready }) => status === "Running" && ready)
    .length;

test("a link has the same faults, with their directions and amounts", async () => {
  const steps = [
    "partition worker2 worker1 cp3 --one-way",
    "slow-disk cp3 --latency 300ms",
    "pause kube-scheduler@cp2 for 3600s",
    "down kubelet@worker2",
    "power-off worker1",
  ];
  const opened = open({ steps });
  await until(
    "the faults are active",
    opened,
    () => entries(opened, "fault").size === steps.length,
  );
  await until("worker1 is off", opened, () =>
    [...entries(opened, "node").values()].some(({ state }) => state === "dead"),
  );

  const shared = await readScenario(await send(opened, "POST scenario", {}));
  assert.deepEqual(shared.steps, steps);
});

test("a scenario injects its faults, and a link made from the resulting state reproduces them", async () => {
  const first = open(
    await readScenario(
      `{ objects: [${JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } })}], steps: [stop cp3, after 2s partition worker1 worker2 for 600s] }`,
    ),
  );
  await send(first, "POST apply", { text: DEPLOYMENT });
  await until("the fault is active", first, () => entries(first, "fault").size === 1);
  await until("three pods run", first, () => runningPods(first) === 3);

  const scenario = await readScenario(await send(first, "POST scenario", { question: "Why?" }));
  assert.equal(scenario.question, "Why?");
  assert.deepEqual(scenario.steps, ["partition worker1 worker2", "stop cp3"]);
  assert.deepEqual(
    scenario.objects!.map(({ kind, metadata }) => `${kind}/${metadata.name}`),
    ["Namespace/shop", "Deployment/web"],
  );

  const second = open(scenario);
  await until(
    "the same faults are active",
    second,
    () =>
      entries(second, "fault").size === 1 &&
      entries(second, "node").get("node/cp3")?.state === "dead",
  );
  await until("three pods run in the new cluster", second, () => runningPods(second) === 3);
});

test("a scenario that the API server rejects reports the reason", async () => {
  const opened = open({
    objects: [{ apiVersion: "v1", kind: "Service", metadata: { name: "Wrong Name" } }],
  });
  let why = "";
  opened.scenarioDone.catch((error: Error) => (why = error.message));
  await until("it says why", opened, () => why !== "");
  assert.match(why, /Service "Wrong Name" is invalid/);
});

test("a saved cluster resumes with its pods, leaders, failed nodes and recording", async () => {
  const before = open({});
  await until(
    "it runs",
    before,
    () => entries(before, "cluster").get("cluster/in-your-browser")?.state === "running",
  );
  await send(before, "POST apply", { text: DEPLOYMENT });
  await until("three pods run", before, () => runningPods(before) === 3);
  await send(before, "POST act", { action: "stop", target: "worker3" });
  await send(before, "POST act", { action: "pause", target: "scheduler@cp3" });
  await before.simulator.run(3000, () => {});
  const leaders = entries(before, "leader");
  // Compression runs in real time, not simulated time.
  const file = (await before.handlers["GET file"]!(new URLSearchParams(), undefined, "")) as string;
  const saved = JSON.parse(await unpack(file, "gzip")) as SavedCluster;
  assert.equal(saved.speed, 2);

  const after = open({}, saved);
  assert.ok(after.playground.clock.now() >= saved.at, "the clock continues");
  assert.equal(entries(after, "pod").size, 3, "the saved state is shown at once");
  await after.simulator.run(5000, () => {});
  await until("all pods run again", after, () => runningPods(after) >= 2);
  assert.deepEqual(
    entries(after, "leader"),
    leaders,
    "the same processes lead, without a new election",
  );
  assert.equal(entries(after, "node").get("node/worker3")?.state, "dead");
  assert.equal(entries(after, "process").get("process/cp3/kube-scheduler")?.state, "paused");
  const { events } = await send<{ events: { type: string; at: number }[] }>(
    after,
    "GET history",
    undefined,
    "from=0",
  );
  assert.ok(
    events.some(({ type, at }) => type === "request" && at < saved.at),
    "the history is restored",
  );
});

test("with the same seed, a scenario ends in the same state", async () => {
  const run = async (stepsMs: number) => {
    const opened = open({
      seed: 7,
      objects: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } }],
      steps: ["after 3s kill etcd-leader"],
    });
    while (opened.simulator.nowMs < 20_001) await opened.simulator.run(stepsMs, () => {});
    return opened.states;
  };
  const states = await run(20_001);
  assert.match(states[1]!, /^20 s: revision \d+, checksum /);
  assert.deepEqual(await run(17), states, "also if time passes in other steps");
});
