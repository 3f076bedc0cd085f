import assert from "node:assert/strict";
import { test } from "node:test";
import { hollowPool } from "@flotilla/api/hollow.ts";
import { silentLogger } from "@flotilla/base";
import { buildSpec } from "@flotilla/cluster-spec";
import { type Fault, NetworkFault, StressFault } from "@flotilla/rpc/control";
import type { HollowState } from "@flotilla/rpc/hollow";
import { FakeClock } from "@flotilla/testing";
import type { ClusterState } from "../config/index.ts";
import { HollowNodes } from "../nodes/index.ts";
import { splitFault } from "./hollow-faults.ts";

async function setUp() {
  const clock = new FakeClock();
  const spec = buildSpec({ name: "test", runtime: "process", hollowNodes: 1000 });
  const state: ClusterState = { spec, status: {}, desired: "running", down: [], forwards: [] };

  const sent: HollowState[] = [];
  const process = {
    pid: 1,
    restarts: 0,
    async start() {},
    async stop() {},
    starting: async () => 0,
    apply: async (s: HollowState) => void sent.push(s),
  };

  const hollow = new HollowNodes(state, { clock, log: silentLogger, process, save() {} });
  await hollow.start();
  sent.length = 0;
  return {
    clock,
    state,
    process,
    hollow,
    sent,
    split: (fault: Fault) => splitFault(hollow, ["cp1", "cp2"], "id", fault),
  };
}

const loss = (lossPermille: number, ...links: [from: string, to: string][]): Fault => ({
  kind: {
    $case: "network",
    value: NetworkFault.create({ lossPermille, flows: links.map(([from, to]) => ({ from, to })) }),
  },
});

test("a power failure of a thousand hollow nodes is one request, and real nodes get the rest", async () => {
  const { hollow, sent, split } = await setUp();
  const names = hollow.list().map(({ name }) => name);
  const parts = split({ kind: { $case: "power", value: { nodes: ["worker1", ...names] } } });
  assert.deepEqual(parts.real, { kind: { $case: "power", value: { nodes: ["worker1"] } } });
  await parts.hollow!.apply();
  await parts.hollow!.apply();
  assert.deepEqual(await parts.hollow!.effect(), {
    hits: 1000,
    text: "powered off hollow-1, hollow-2, hollow-3 and 997 more nodes",
  });
  await parts.hollow!.heal();
  assert.deepEqual(
    sent.map(({ down }) => down),
    [names, []],
  );
});

test("a hollow node can only be cut off from the whole control plane", async () => {
  const { sent, split } = await setUp();
  await split(
    loss(1000, ["hollow-1", ""], ["cp1", "hollow-2"], ["hollow-2", "cp2"], ["hollow-3", "worker1"]),
  ).hollow!.apply();
  assert.deepEqual(sent[0]?.partitioned, ["hollow-1", "hollow-2"]);
  assert.throws(() => split(loss(1000, ["hollow-1", "cp1"])), /whole control plane: cp1 cp2/);
  assert.throws(() => split(loss(1000, ["hollow-1", "hollow-2"])), /whole control plane/);
  assert.throws(() => split(loss(500, ["hollow-1", ""])), /partitioned completely/);
  const stress = StressFault.create({ pod: { node: "hollow-1" } });
  assert.throws(
    () => split({ kind: { $case: "stress", value: stress } }),
    /hollow-1 is a hollow node/,
  );
});

test("a restarted process gets the faults again, and removed nodes lose theirs", async () => {
  const { clock, state, process, hollow, sent } = await setUp();
  await Promise.all([
    hollow.setPower(["hollow-1"], "paused"),
    hollow.setPower(["hollow-1000"], "dead"),
  ]);
  await clock.advanceAsync(5000);
  assert.equal(sent.length, 1);
  process.pid = 2;
  await clock.advanceAsync(5000);
  assert.deepEqual(sent, [sent[0], sent[0]]);
  const before = state.spec;
  state.spec = { ...before, hollowPools: [hollowPool({ count: 999 })] };
  hollow.specChanged(before);
  assert.deepEqual(
    [state.pausedHollow, state.down, state.leavingHollow],
    [["hollow-1"], [], ["hollow-1000"]],
  );
});

test("healing doesn't start nodes that the user killed before or during the fault", async () => {
  const { state, hollow, split } = await setUp();
  const fault = split({
    kind: { $case: "power", value: { nodes: ["hollow-1", "hollow-2", "hollow-3"] } },
  }).hollow!;
  await hollow.setPower(["hollow-1"], "dead");
  await fault.apply();
  await hollow.setPower(["hollow-2"], "dead");
  await fault.heal();
  assert.deepEqual(state.down, ["hollow-1", "hollow-2"]);
});
