// The order of a whole run's steps, in virtual time. injected-bugs.test.ts tests the verdicts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ActiveFault } from "@flotilla/rpc/control";
import { BASELINE_MS } from "../measure/baseline.ts";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";
import type { Control } from "./control.ts";
import type { RunProgress } from "./run-once.ts";

const pause = {
  name: "pause",
  templateType: "PhysicalMachineChaos",
  deadline: "5s",
  physicalmachineChaos: { action: "pause", mode: "one", address: ["worker1"] },
};
const spec = {
  snapshot: "seeded",
  restartBackOff: "none",
  steadyState: [{ name: "web", http: { url: "http://app/" } }],
  load: [],
  faults: { entry: "pause", templates: [pause] },
  expect: { recovery: "10s" },
};

const PREPARE = ["restore snapshot", "disable backoff", "start fault agents"];

/**
 * Returns a cluster whose application fails during a fault. `events` lists what is done to it,
 * without repetitions.
 */
function setUp({ isHealthy = true } = {}) {
  const cluster = new SimulatedCluster();
  const events: string[] = [];
  const record = (event: string) => {
    if (events.at(-1) !== event) events.push(event);
  };

  cluster.serve = () => {
    const status = isHealthy && cluster.state !== "faulty" ? 200 : 503;
    record(`probe ${status}`);
    return { status };
  };

  const simulated = cluster.control();
  const noBackoff = ActiveFault.create({ id: "no backoff" });
  const control = {
    ...simulated,
    restoreSnapshot: async () => record("restore snapshot"),
    prepareFaults: async () => record("start fault agents"),
    async inject(fault, ...rest) {
      const isFault = fault.kind?.$case !== "restart";
      record(isFault ? "inject" : "disable backoff");
      return isFault ? simulated.inject(fault, ...rest) : noBackoff;
    },
    renew: async (id, leaseMs) => (id === noBackoff.id ? noBackoff : simulated.renew(id, leaseMs)),
    async heal(id) {
      record(id === noBackoff.id ? "enable backoff" : "heal");
      return simulated.heal(id);
    },
  } as Control;

  return { cluster, control, events };
}

test("a run prepares, measures, injects, waits for recovery, and leaves nothing running", async () => {
  const { cluster, control, events } = setUp();
  const { verdict, runs } = await cluster.run(spec, { control });

  assert.equal(verdict, "passed");
  assert.deepEqual(events, [
    ...PREPARE,
    "probe 200",
    "inject",
    "probe 503",
    "heal",
    "probe 200",
    "enable backoff",
  ]);

  const { steadyMs, injectedMs } = runs[0]?.observations ?? assert.fail();
  assert.ok(injectedMs >= steadyMs + BASELINE_MS, "the baseline comes before the fault");
  assert.equal(cluster.clock.nextTimerMs(), undefined);
});

test("without a steady state, a run injects nothing, and still cleans up", async () => {
  const { cluster, control, events } = setUp({ isHealthy: false });
  const { runs } = await cluster.run(spec, { control });

  assert.equal(runs[0]?.aborted, "the steady state was not reached before the fault");
  assert.deepEqual(events, [...PREPARE, "probe 503", "enable backoff"]);
});

test("an interrupted run heals its fault, and reports it", async () => {
  const { cluster, control, events } = setUp();
  cluster.onFault = () => cluster.later(2200, () => cluster.interrupt.abort());
  const { runs } = await cluster.run(spec, { control });

  assert.deepEqual([runs[0]?.aborted, runs[0]?.impacts.length], ["interrupted", 1]);
  assert.deepEqual(
    events.filter((event) => !event.startsWith("probe")),
    [...PREPARE, "inject", "heal", "enable backoff"],
  );
  assert.equal(cluster.clock.nextTimerMs(), undefined);
});

test("a run's progress shows a fault while it lasts", async () => {
  const { cluster, control } = setUp();
  const seen: number[] = [];
  const onStart = (getProgress: () => RunProgress) => {
    const countFaults = () => seen.push(getProgress().faults.length);
    countFaults();
    cluster.onFault = () => cluster.later(1000, countFaults);
  };

  await cluster.run(spec, { control, onStart });
  assert.deepEqual(seen, [0, 1]);
});
