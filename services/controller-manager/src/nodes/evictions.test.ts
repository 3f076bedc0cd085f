import assert from "node:assert/strict";
import { test } from "node:test";
import { type Node, Nodes, type Pod, Pods } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { defaultConfig } from "../config.ts";
import { startControllers } from "../testing/controllers.ts";
import { startTaintEvictionController } from "./eviction-controller.ts";
import { planEviction } from "./eviction-plan.ts";
import { decideEviction } from "./evictions.ts";
import { UNREACHABLE } from "./taints.ts";
import { EvictionRateLimiter, ZoneSizes } from "./zones.ts";

const node = (status: string, labels = {}): Node =>
  ({
    metadata: { name: "n", labels },
    status: { conditions: [{ type: "Ready", status }] },
  }) as Node;
const pod = (...tolerations: object[]): Pod =>
  ({
    metadata: { name: "p", namespace: "default" },
    spec: { nodeName: "n", containers: [{ name: "c", image: "i" }], tolerations },
  }) as Pod;
const taint = { key: "mine", effect: "NoExecute" };
const forever = { operator: "Exists", effect: "NoExecute" };
const briefly = { ...forever, key: "mine", tolerationSeconds: 3 };

test("nodes with the label exclude-disruption don't count for the health of the cluster or their zone", () => {
  const excluded = (status: string) =>
    node(status, { "node.kubernetes.io/exclude-disruption": "" });
  const getTaint = (...all: Node[]) => {
    const zones = new ZoneSizes();
    for (const each of all) zones.add(each);
    return decideEviction(
      all[0]!,
      "Unknown",
      zones,
      new EvictionRateLimiter(new FakeClock()),
      defaultConfig,
    ).taint;
  };
  assert.equal(getTaint(node("Unknown"), excluded("True")), undefined);
  assert.equal(
    getTaint(node("Unknown"), node("True"), excluded("Unknown"), excluded("Unknown")),
    UNREACHABLE,
  );
  assert.equal(getTaint(excluded("Unknown")), UNREACHABLE);
});

test("tolerationSeconds counts from when this process saw the taint, not from its timeAdded", () => {
  const old = { ...taint, timeAdded: rfc3339(0) };
  assert.deepEqual(planEviction(pod(briefly), [old], 200_000, 200_000), {
    kind: "evict",
    atMs: 203_000,
  });
});

test("only the first toleration that matches a taint counts", () => {
  assert.deepEqual(planEviction(pod(forever, briefly), [taint], 0, 0), { kind: "stay" });
  assert.deepEqual(planEviction(pod(briefly, forever), [taint], 0, 0), {
    kind: "evict",
    atMs: 3_000,
  });
});

test("a pod is evicted if its toleration gets a limit later", async () => {
  const c = startControllers([startTaintEvictionController]);
  c.api.seed(Nodes, { ...node("True"), spec: { taints: [taint] } });
  const [created] = c.api.seed(Pods, pod(forever));
  await c.run();
  await c.api.update(Pods, { ...created!, spec: pod({ ...forever, tolerationSeconds: 3 }).spec });
  await c.run(5_000);
  assert.ok(c.api.all(Pods)[0]!.metadata.deletionTimestamp);
  c.stop.abort();
});
