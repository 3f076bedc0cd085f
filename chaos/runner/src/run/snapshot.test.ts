import assert from "node:assert/strict";
import { test } from "node:test";
import { SimulatedCluster } from "../testing/simulated-cluster.ts";

const physicalmachineChaos = { action: "pause", mode: "one", address: ["worker1"] };
const faults = {
  entry: "pause",
  templates: [
    { name: "pause", templateType: "PhysicalMachineChaos", deadline: "1s", physicalmachineChaos },
  ],
};
const spec = { snapshot: "seeded", runs: 2, load: [], faults, expect: { recovery: "10s" } };

test("each run starts from the snapshot", async () => {
  const cluster = new SimulatedCluster();
  const calls: string[] = [];
  cluster.onRestore = (name) => calls.push(name);
  cluster.onFault = () => calls.push("fault");
  await cluster.run(spec);
  assert.deepEqual(calls, ["seeded", "fault", "seeded", "fault"]);
});

test("the report describes the cluster that the snapshot has brought back", async () => {
  const cluster = new SimulatedCluster();
  cluster.onRestore = () => {
    cluster.proxyMode = "nftables";
  };
  assert.equal((await cluster.run(spec)).proxyMode, "nftables");
});

test("if the snapshot can't be restored, no fault is injected", async () => {
  const cluster = new SimulatedCluster();
  cluster.onRestore = () => {
    throw new Error('there is no snapshot "seeded"');
  };
  const { verdict, runs } = await cluster.run(spec);
  assert.deepEqual(
    [verdict, runs.map(({ aborted }) => aborted), cluster.state],
    ["aborted", ['there is no snapshot "seeded"'], "untouched"],
  );
});
