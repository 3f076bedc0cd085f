import assert from "node:assert/strict";
import { test } from "node:test";
import { applyFrame, type ClusterEvent, listEntries, type Table } from "@flotilla/recording";
import { FakeCluster } from "./fake-cluster.ts";

test("frames describe the whole table, and a killed leader is replaced", () => {
  const cluster = new FakeCluster(0, { controlPlanes: 3, workers: 3, podsPerWorker: 5 });
  const events: ClusterEvent[] = [];
  let table: Table = new Map();
  for (let now = 0; now < 20_000; now += 200) {
    if (now === 5000) assert.ok(cluster.act({ action: "kill", target: "etcd-leader" }));
    const frame = cluster.step(now);
    events.push(...frame.events);
    table = applyFrame(table, frame);
  }
  assert.deepEqual(table, cluster.table);
  assert.deepEqual([...listEntries(table, "member")].map(([, { role }]) => role).sort(), [
    "follower",
    "follower",
    "leader",
  ]);
  assert.ok(events.some((event) => event.type === "role-changed" && event.role === "leader"));
  assert.equal(cluster.act({ action: "kill", target: "etcd@cp9" }), false);
});
