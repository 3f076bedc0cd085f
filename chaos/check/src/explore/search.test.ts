// Whole searches in virtual time. tests/e2e/databases/explore.test.ts runs one against Redis.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Pods } from "@flotilla/api";
import { sleep } from "@flotilla/base";
import {
  buildTemplate,
  readExperiment,
  workflow,
  writeExperiment,
} from "@flotilla/chaos-experiment";
import { SimulatedCluster } from "@flotilla/chaos-runner/testing/simulated-cluster.ts";
import type { Behavior } from "@flotilla/chaos-runner/testing/simulated-database.ts";
import { buildCatalog } from "./catalog.ts";
import { readSource } from "./experiment-file.ts";
import { type SearchLanes, search } from "./search.ts";
import { findTargetGroups } from "./targets.ts";

const SPEC = {
  steadyState: [{ name: "nodes", interval: "3s", ready: { kind: "Node" } }],
  workloads: [{ name: "writes", clients: 1, perSecond: 2, image: "client", command: ["client"] }],
  explore: {
    targets: [{ labelSelector: "app=web" }],
    actions: ["pause", "power-off"],
    maxFaults: 2,
    maxDuration: "8s",
  },
  expect: { recovery: "5s" },
};

/** A cluster whose database misbehaves once its node has been off for two seconds. */
function withBug(behavior: Behavior = "lose"): SimulatedCluster & { runs: number } {
  const cluster = Object.assign(new SimulatedCluster(), { runs: 0 });
  let sinceMs = 0;
  cluster.onRestore = () => cluster.runs++;
  cluster.onFault = () => {
    sinceMs = cluster.clock.monotonic();
  };
  const isOff = () => cluster.state === "faulty" && cluster.fault?.kind?.$case === "power";
  cluster.database.behavior = () =>
    isOff() && cluster.clock.monotonic() - sinceMs > 2000 ? behavior : "work";
  return cluster;
}

async function explore(cluster: SimulatedCluster, onKeep = () => {}, lanes?: SearchLanes) {
  const source = readSource(writeExperiment("test", SPEC), "test.yaml", (path) => path);
  const { spec } = source.experiment;
  const catalog = buildCatalog(
    findTargetGroups(spec, cluster.api.all(Pods), []),
    spec.explore.actions,
  );

  const files: string[] = [];
  let output = "";
  const searching = search(
    { source, catalog, snapshot: "saved", seed: 1, durationMs: 30_000, repeats: 2 },
    {
      clock: cluster.clock,
      lanes,
      run: async (experiment) => ({ outcome: await cluster.start(experiment), sources: [] }),
      keep(file) {
        files.push(file);
        onKeep();
      },
      print(text) {
        output += text;
      },
      signal: cluster.interrupt.signal,
    },
  );
  return { verdict: await cluster.complete(searching), files, output };
}

test("a planted bug is found and shrunk, and the file that is kept fails by itself", async () => {
  const { verdict, files, output } = await explore(withBug());
  assert.equal(verdict, "failed");
  assert.match(
    output,
    /^FAILED: \d+ of \d+ acknowledged writes? w\w+ lost .*\n.*\n.*failed:\n {4}power off worker1 for [34]s\n.* 2 of 2 runs\n/m,
  );
  const file = files.at(-1) ?? "";
  assert.match(file, /^# Found .* seed 1: .*\n# Reproduced in 2 of 2 runs\.\n/);
  const other = withBug();
  assert.equal(
    (await other.complete(other.start(readExperiment(file, "found.yaml")))).verdict,
    "failed",
  );
  assert.equal(other.runs, 0, "it doesn't name the clone's snapshot");
});

test("a smaller schedule that fails in another way isn't kept, and doesn't count as a reproduction", async () => {
  const cluster = withBug();
  const { output, files } = await explore(cluster, () => {
    cluster.onRestore = () => {
      cluster.state = "untouched";
    };
    cluster.database.behavior = () => (cluster.state === "untouched" ? "work" : "refuse");
  });
  assert.match(output, /Shrinking:\n.*\n.* failed: workload writes still fails/);
  assert.match(files.at(-1) ?? "", /lost.*\n# Reproduced in 0 of 2 runs/);
  assert.equal(new Set(files.map((file) => file.replaceAll(/^#.*\n/gm, ""))).size, 1);
});

test("inconclusive runs are retried once while shrinking, and are left out of the reproduction rate", async () => {
  const cluster = withBug();
  const { output } = await explore(cluster, () => {
    cluster.faultEffects = 0;
    cluster.database.behavior = () => "work";
  });
  assert.match(output, /Shrinking:\n(.*)\n.* inconclusive: .*\n.*Shrinking:\n\1\n/);
  assert.match(
    output,
    /failed \(inconclusive: \d smaller schedules\):\n.*\n.*\n {2}It is unknown how often it reproduces\n/,
  );
});

test("without a bug, the search passes when its time is over", async () => {
  const { verdict, files, output } = await explore(withBug("work"));
  assert.deepEqual([verdict, files], ["passed", []]);
  assert.match(
    output,
    /^PASSED: no failure was found in [345]\ds with seed 1\n {2}Passed: 2 schedules with 4 faults\n/m,
  );
});

test("inconclusive runs are neither passes nor findings", async () => {
  const cluster = Object.assign(withBug(), { runnable: 100 });
  cluster.onRestore = () => {
    cluster.state = "untouched";
  };
  cluster.database.behavior = () => (cluster.state === "untouched" ? "work" : "refuse");
  const { verdict, files, output } = await explore(cluster);
  assert.deepEqual([verdict, files], ["inconclusive", []]);
  assert.match(output, /inconclusive: the host was busy.*Passed: 0 schedules/s);
});

test("an interrupt heals the fault, and keeps what was found", async () => {
  const cluster = withBug();
  const { verdict, files, output } = await explore(cluster, () => {
    cluster.onFault = () => cluster.later(500, () => cluster.interrupt.abort());
  });
  assert.deepEqual([verdict, cluster.state, cluster.runs], ["failed", "healed", 2]);
  assert.match(files.at(-1) ?? "", /action: power-off/);
  assert.match(output, /shrinking stopped after 1 run.*unknown how often/s);
});

test("the search gives up if runs keep ending before their first fault", async () => {
  const cluster = new SimulatedCluster();
  cluster.onRestore = () => {
    throw new Error("the disk is full");
  };
  const { verdict, output } = await explore(cluster);
  assert.equal(verdict, "aborted");
  assert.match(
    output,
    /inconclusive: the disk is full\n\nABORTED: 3 runs in a row ended before their first fault/,
  );
});

/** Two copies, on which each run takes two seconds and has the outcome of a run on `copy`. */
async function createLanes(cluster: SimulatedCluster, copy: SimulatedCluster) {
  const selector = { labelSelectors: { app: "web" } };
  const faults = workflow("4s", buildTemplate("pause", "pods", { mode: "one", selector }));
  const text = writeExperiment("test", { ...SPEC, faults, expect: {} });
  const outcome = await copy.complete(copy.start(readExperiment(text, "test.yaml")));

  const run: SearchLanes["run"] = async (_, { spec }) => {
    assert.doesNotMatch(JSON.stringify([spec.faults, spec.snapshot]), /power-off|saved/);
    await sleep(cluster.clock, 2000);
    return { outcome, sources: [] };
  };
  return { count: 2, run, forgetCopies() {} };
}

test("faults of pods run in parallel, and one of a node is confirmed from the snapshot", async () => {
  const cluster = withBug();
  const lanes = await createLanes(cluster, withBug("work"));
  const { verdict, output } = await explore(cluster, undefined, lanes);

  assert.equal(verdict, "failed");
  assert.match(output, /^ +2s {2}Schedule 2, on copy 2:/m);
  assert.match(
    output,
    /Schedule 3, on the original:.* failed: .*Confirming schedule 3 alone:.* failed: /s,
  );
  assert.match(output, /in schedule 3 of seed 1/);
});

test("lost writes that only occur on a copy are neither reported as a failure nor as a pass", async () => {
  const cluster = withBug("work");
  const copy = new SimulatedCluster();
  copy.database.behavior = () => (copy.state === "faulty" ? "lose" : "work");
  const { verdict, files, output } = await explore(
    cluster,
    undefined,
    await createLanes(cluster, copy),
  );

  assert.deepEqual([verdict, files, cluster.runs], ["inconclusive", [], 6]);
  assert.match(output, /no failure was confirmed .*Not confirmed alone: in schedule 1, .* lost/s);
});

test("the search continues alone if a copy doesn't start", async () => {
  const lanes = {
    count: 2,
    run: () => Promise.reject(new Error("it is not ready")),
    forgetCopies() {},
  };
  const { verdict, output } = await explore(withBug(), undefined, lanes);

  assert.equal(verdict, "failed");
  assert.match(output, /Copy 1 doesn't work: it is not ready.*one schedule at a time/s);
});
