import assert from "node:assert/strict";
import { test } from "node:test";
import { PowerRequest_Action as Action } from "@flotilla/rpc/node";
import { type DownCause, recordDown } from "../config/index.ts";
import { type PoweredNode, SimultaneousPowerFault } from "./simultaneous-power-fault.ts";

const STATES: Partial<Record<Action, PoweredNode["state"]>> = {
  [Action.FREEZE]: "paused",
  [Action.CUT]: "dead",
  [Action.RESUME]: "running",
};

/**
 * Two nodes, of which the second responds later.
 * @param failing the action that fails on the second one
 */
function twoNodes(failing?: Action) {
  const calls: string[] = [];
  const nodes = ["a", "b"].map((name, i) => ({
    name,
    state: "running" as PoweredNode["state"],
    container: "responsive" as const,
    frozenMs: 1000 + 2 * i,
    async power(action: Action) {
      for (let turn = 0; turn < 20 * i; turn++) await Promise.resolve();
      if (i === 1 && action === failing) throw new Error("the agent is not responding");
      calls.push(`${Object.entries(Action).find(([, value]) => value === action)?.[0]} ${name}`);
      this.state = STATES[action] ?? this.state;
    },
    async start() {
      if (this.state === "dead") this.state = "running";
    },
  }));

  const state = { down: [] };
  const cluster = {
    state,
    setDown: (name: string, down: boolean, cause?: DownCause) =>
      recordDown(state, [name], down, cause),
  };
  const fault = new SimultaneousPowerFault(cluster, nodes, undefined);
  return { cluster, nodes, fault, calls, states: () => nodes.map(({ state }) => state) };
}

test("no node loses power before all are frozen", async () => {
  const { fault, calls, states } = twoNodes();
  await fault.apply();
  await fault.apply();
  assert.deepEqual(calls, [
    "PREPARE_FREEZE a",
    "PREPARE_FREEZE b",
    "FREEZE a",
    "FREEZE b",
    "CUT a",
    "CUT b",
  ]);
  assert.deepEqual(await fault.effect(), {
    hits: 2,
    text: "powered off a, b within 3 ms of each other",
  });
  await fault.heal();
  assert.deepEqual(states(), ["running", "running"]);
});

test("if a node can't be frozen, healing resumes the others", async () => {
  const { fault, states } = twoNodes(Action.FREEZE);
  await assert.rejects(fault.apply(), /not responding/);
  assert.deepEqual(states(), ["paused", "running"]);
  assert.equal((await fault.effect()).hits, 0);
  await fault.heal();
  assert.deepEqual(states(), ["running", "running"]);
});

test("a node that the user kills during the fault stays off, even if the next flotillad heals it", async () => {
  const { cluster, nodes, fault, states } = twoNodes();
  await fault.apply();
  cluster.setDown("b", true);
  await fault.apply();
  await new SimultaneousPowerFault(cluster, nodes, undefined).heal();
  assert.deepEqual(states(), ["running", "dead"]);
});

test("a fault that is refused because of a paused node doesn't resume it", async () => {
  const { nodes, fault, states } = twoNodes();
  await nodes[0]!.power(Action.FREEZE);
  await assert.rejects(fault.apply(), /a is not running/);
  await fault.heal();
  assert.deepEqual(states(), ["paused", "running"]);
});
