import assert from "node:assert/strict";
import { test } from "node:test";
import { Events, type Node, Nodes, type Pod, Pods } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { createAutoscaler, defaultConfig } from "./app.ts";
import { createListers } from "./listers.ts";
import { canMove } from "./scale-down.ts";
import { planScaleUp } from "./scale-up.ts";
import { group, node, pod } from "./testing/objects.ts";
import type { Group, View } from "./view.ts";

const IMMEDIATE = { namespace: "d", gracePeriodSeconds: 0 };

/** Plans for a cluster without volumes. */
function plan(view: Omit<View, "listers">) {
  const clock = new FakeClock();
  const informers = createInformerFactory({
    clock,
    random: seededRandom(1),
    log: silentLogger,
    client: new FakeApiClient(clock),
  });
  return planScaleUp({ ...view, listers: createListers(informers).listers });
}

test("scale-up chooses the group that fits the most pods on the fewest nodes", () => {
  const pods = [pod("a", "800m"), pod("b", "800m"), pod("c", "800m")];
  const { scaleUp, unhelped } = plan({
    nodes: [],
    pods,
    groups: [group("small", 0, 5), group("large", 0, 5, "4"), group("full", 1, 1, "8")],
  });
  // The node that "full" should have doesn't exist yet. All three pods fit on it.
  assert.deepEqual([scaleUp, unhelped], [undefined, []]);
  const without = plan({
    nodes: [],
    pods,
    groups: [group("small", 0, 5), group("large", 0, 5, "4")],
  }).scaleUp!;
  assert.deepEqual([without.group.id, without.delta, without.pods.length], ["large", 1, 3]);
});

test("pods that fit on an existing or upcoming node trigger no scale-up", () => {
  const groups = [group("pool", 1, 5)];
  assert.equal(
    plan({ nodes: [node("pool0")], pods: [pod("a", "500m")], groups }).scaleUp,
    undefined,
  );
  assert.equal(plan({ nodes: [], pods: [pod("a", "500m")], groups }).scaleUp, undefined);
  assert.equal(
    plan({ nodes: [node("pool0")], pods: [pod("a", "800m"), pod("b", "800m", "pool0")], groups })
      .scaleUp!.delta,
    1,
  );
});

test("a pod that fits no node group is reported with the reason", () => {
  const tooLarge = plan({ nodes: [], pods: [pod("a", "3")], groups: [group("pool", 0, 5)] });
  assert.deepEqual(
    tooLarge.unhelped.map(({ why }) => why),
    ["no node group has nodes on which it would fit"],
  );
  const full = plan({
    nodes: [node("pool0"), node("x")],
    pods: [pod("a", "900m"), pod("b", "900m", "pool0"), pod("c", "900m", "x")],
    groups: [group("pool", 1, 1)],
  });
  assert.deepEqual(
    full.unhelped.map(({ why }) => why),
    ["1 max node group size reached"],
  );
});

test("pods that must not share a node get one each", () => {
  const antiAffinity = {
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } },
        ],
      },
    },
  };
  const pods = ["a", "b", "c"].map((name) => pod(name, "10m", undefined, antiAffinity));
  assert.equal(plan({ nodes: [], pods, groups: [group("pool", 0, 5)] }).scaleUp!.delta, 3);
});

test("pods that would lose data or not be recreated can't be moved", () => {
  const annotated = (value: string): Pod => {
    const created = pod("a", "1", "n", { volumes: [{ name: "v", emptyDir: {} }] });
    return {
      ...created,
      metadata: {
        ...created.metadata,
        annotations: { "cluster-autoscaler.kubernetes.io/safe-to-evict": value },
      },
    };
  };
  assert.equal(canMove(pod("a", "1", "n")), true);
  assert.equal(canMove(pod("a", "1", "n", { volumes: [{ name: "v", emptyDir: {} }] })), false);
  assert.deepEqual([canMove(annotated("true")), canMove(annotated("false"))], [true, false]);
  const barePod = pod("a", "1", "n");
  assert.equal(
    canMove({ ...barePod, metadata: { ...barePod.metadata, ownerReferences: [] } }),
    false,
  );
});

test("the cluster scales up for unschedulable pods, and down when the node is unneeded", async () => {
  const clock = new FakeClock();
  const api = new FakeApiClient(clock);
  const pool: Group = { ...group("pool", 0, 3), instances: [] };
  const calls: string[] = [];
  const provider = {
    groups: async () => [{ ...pool }],
    increaseSize: async (id: string, delta: number) => {
      calls.push(`grow ${id} ${delta}`);
      pool.target += delta;
    },
    remove: async (id: string, nodes: readonly Node[]) => {
      calls.push(`remove ${id} ${nodes.map(({ metadata }) => metadata.name)}`);
      pool.target -= nodes.length;
      pool.instances = [];
      for (const { metadata } of nodes) await api.delete(Nodes, metadata.name!);
    },
    close() {},
  };

  api.seed(Nodes, node("base", "1"));
  api.seed(Pods, pod("a", "700m", "base"), pod("b", "700m"));

  const stop = new AbortController();
  const autoscaler = createAutoscaler(
    { clock, random: seededRandom(1), log: silentLogger, client: api, provider },
    defaultConfig,
  );
  const running = autoscaler.run(stop.signal);
  const run = async (seconds: number) => {
    for (let i = 0; i < seconds; i++) await clock.advanceAsync(1_000);
  };

  await run(30);
  assert.deepEqual(calls, ["grow pool 1"]);
  assert.ok(
    api
      .all(Events)
      .some(
        ({ reason, message }) =>
          reason === "TriggeredScaleUp" &&
          message === "pod triggered scale-up: [{pool 0->1 (max: 3)}]",
      ),
  );

  const place = async (cpu: string) => {
    await api.delete(Pods, "b", IMMEDIATE);
    api.seed(Pods, pod("b", cpu, "pool0"));
  };

  // The cloud has created the node, and the scheduler has bound the pod to it.
  pool.instances = ["cloud://pool0"];
  api.seed(Nodes, node("pool0"));
  await place("700m");
  await run(1_300);
  assert.deepEqual(calls, ["grow pool 1"], "a node that is used stays");

  await api.delete(Pods, "a", IMMEDIATE);
  await place("100m");
  await run(590);
  assert.equal(calls.length, 1);

  const evicted: string[] = [];
  api.react("create", "pods", (request: any) => {
    if (request.subresource !== "eviction") return undefined;
    evicted.push(request.name);
    void api.delete(Pods, request.name, IMMEDIATE);
    return {};
  });
  await run(60);
  assert.deepEqual(calls, ["grow pool 1", "remove pool pool0"]);
  assert.deepEqual([...new Set(evicted)], ["b"]);

  stop.abort();
  await running;
});
