import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import type { ComponentStatus } from "../nodes/index.ts";
import { findTarget, type TargetSource } from "./find-target.ts";

const NODES = ["cp1", "cp2"];
const member = (node: string): ComponentStatus => ({
  name: `etcd-${node}`,
  component: "etcd",
  node,
  pid: 7,
  state: "running",
  restarts: 0,
});

/**
 * Resolves a target in a cluster whose etcd has no leader until `electedMs`. Returns the result and
 * the time.
 */
async function search(text: string, electedMs: number): Promise<[string, number]> {
  const clock = new FakeClock();
  const cluster: TargetSource = {
    all: () => NODES.map((name) => ({ name })),
    components: async () => NODES.map(member),
    leader: async (component) =>
      component === "etcd" && clock.monotonic() >= electedMs ? "cp2_7" : undefined,
  };
  const found = findTarget(cluster, clock, text).then((target): [string, number] => [
    target.kind === "components"
      ? target.components[0]!.name
      : target.kind === "node"
        ? target.name
        : target.why,
    clock.monotonic(),
  ]);
  for (let step = 0; step < 200; step++) await clock.advanceAsync(100);
  return found;
}

test("an existing leader is returned immediately, and otherwise as soon as one is elected", async () => {
  assert.deepEqual(await search("etcd-leader", 0), ["etcd-cp2", 0]);
  assert.deepEqual(await search("etcd-leader", 3000), ["etcd-cp2", 3000]);
});

test("waiting for a leader times out after ten seconds", async () => {
  assert.deepEqual(await search("etcd-leader", 60_000), ["etcd has no leader right now", 10_000]);
});

test("other targets don't wait for a leader, even if they don't exist", async () => {
  assert.deepEqual(await search("cp1", 60_000), ["cp1", 0]);
  assert.deepEqual(await search("etcd@cp1", 60_000), ["etcd-cp1", 0]);
  assert.deepEqual(await search("band-leader", 60_000), [
    'there is no node or component "band-leader"; `flotilla status` lists them',
    0,
  ]);
});
