import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { openCluster } from "../dashboard/open.ts";

/** By then, all timers and connections of an exited process are gone. */
const CLEANUP_MS = 20_000;

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

test("exited processes leak no memory", async () => {
  const { simulator, playground } = openCluster({
    scenario: {},
    seed: 1,
    nowMs: Date.UTC(2026, 0, 1),
    speed: () => 1,
  });
  const { cluster } = playground;
  await simulator.run(5000, () => {});

  const exited = new Map<string, WeakRef<object>>();
  for (const [node, member] of cluster.members) {
    exited.set(`etcd on ${node}`, new WeakRef(member.running!));
    exited.set(`API server on ${node}`, new WeakRef(playground.servers.get(node)!.process));
  }

  // One at a time, so that each has been connected to processes that exited before it.
  for (const node of cluster.nodes) {
    for (const process of node.components) {
      process.kill();
      await simulator.run(1000, () => {});
    }
  }
  await simulator.run(CLEANUP_MS, () => {});

  collectGarbage();
  assert.deepEqual(
    [...exited].filter(([, process]) => process.deref()).map(([name]) => name),
    [],
  );
});
