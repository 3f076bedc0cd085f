import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeFault, identifyFault } from "@flotilla/faults";
import type { Fault } from "@flotilla/rpc/control";
import { resolveTarget } from "../targets.ts";
import { pinTarget } from "./pin-target.ts";

const components = ["cp1", "cp2"].map((node) => ({
  name: `etcd-${node}`,
  component: "etcd",
  node,
}));
const find = (leader?: string) => async (text: string) =>
  resolveTarget(text, ["cp1", "cp2"], components, leader === undefined ? {} : { etcd: leader });
const pause = (target: string): Fault => ({
  kind: { $case: "process", value: { target, state: 0 } },
});

test("a fault on the leader keeps its target after a leader change", async () => {
  assert.deepEqual(await pinTarget(pause("etcd-leader"), find("cp2")), pause("etcd@cp2"));
  assert.deepEqual(await pinTarget(pause("cp1"), find("cp2")), pause("cp1"));
  await assert.rejects(pinTarget(pause("etcd-leader"), find()), /no leader right now/);
});

test("down is called power-off if its target is a node", async () => {
  const pin = (target: string) =>
    pinTarget(encodeFault({ action: "down", targets: [target] }), find());
  assert.equal(identifyFault(await pin("cp1")), "power-off");
  assert.equal(identifyFault(await pin("etcd@cp1")), "down");
});
