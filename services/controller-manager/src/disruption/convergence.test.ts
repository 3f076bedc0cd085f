import assert from "node:assert/strict";
import { test } from "node:test";
import {
  isPodReady,
  type Pod,
  type PodDisruptionBudget,
  PodDisruptionBudgets,
  Pods,
  StatefulSets,
} from "@flotilla/api";
import { type Random, randomInt, rfc3339, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startDisruptionController } from "./controller.ts";

const labels = { app: "db" };
const SIZE = 5;

/**
 * Simulates random evictions that follow the rules of the eviction API, together with replacement
 * pods and closed watches. At any time, evictions alone must leave as many ready pods as the budget
 * requires.
 */
function setUp(random: Random) {
  const c = startControllers([startDisruptionController]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;

  const spec = pick<object>(
    { minAvailable: 3 },
    { minAvailable: "60%" },
    { maxUnavailable: 2 },
    { maxUnavailable: "40%" },
  );
  c.api.seed(StatefulSets, {
    metadata: { name: "db", namespace: "default", uid: "db" },
    spec: { replicas: SIZE, selector: { matchLabels: labels } },
  } as any);
  c.api.seed(PodDisruptionBudgets, {
    metadata: { name: "db", namespace: "default" },
    spec: { selector: { matchLabels: labels }, ...spec },
  } as any);

  const ownerReferences = [
    { apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid: "db", controller: true },
  ];
  const create = (index: number) => {
    const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
    c.api.seed(Pods, {
      metadata: { name: `db-${index}`, namespace: "default", labels, ownerReferences },
      spec: {},
      status,
    } as any);
  };
  for (let i = 0; i < SIZE; i++) create(i);

  const ready = () =>
    c.api.all(Pods).filter((pod) => isPodReady(pod) && !pod.metadata.deletionTimestamp);

  /**
   * Evicts a pod like the API server (pods/eviction). The pod is deleted at once, or not at all if
   * the simulated caller crashes.
   */
  const evict = async (pod: Pod) => {
    const budget = c.api.all(PodDisruptionBudgets)[0]!;
    const {
      disruptionsAllowed = 0,
      disruptedPods = {},
      observedGeneration = 0,
    } = budget.status ?? {};
    if (disruptionsAllowed <= 0 || observedGeneration < budget.metadata.generation!) return;

    const status = {
      ...budget.status!,
      disruptionsAllowed: disruptionsAllowed - 1,
      disruptedPods: { ...disruptedPods, [pod.metadata.name!]: rfc3339(c.clock.now()) },
    };
    await c.api.updateStatus(PodDisruptionBudgets, { ...budget, status } as PodDisruptionBudget);
    if (pick(true, true, false)) {
      await c.api.delete(Pods, pod.metadata.name!, { namespace: "default" });
    }
  };

  const steps = [
    async () => {
      for (const pod of ready()) await evict(pod);
    },
    async () => {
      const present = new Set(c.api.all(Pods).map((pod) => pod.metadata.name));
      for (let i = 0; i < SIZE; i++) if (!present.has(`db-${i}`) && pick(true, false)) create(i);
    },
    () => c.api.disconnectWatches(),
    () => c.run(pick(100, 130_000)),
  ];

  return { ...c, ready, create, step: () => pick(...steps)() };
}

for (let seed = 1; seed <= 12; seed++) {
  test(`evictions respect the budget, seed ${seed}`, async () => {
    const w = setUp(seededRandom(seed));
    await w.run(200);
    for (let i = 0; i < 60; i++) {
      await w.step();
      assert.ok(w.ready().length >= 3, `${w.ready().length} ready`);
      await w.run(20);
    }
    const present = new Set(w.ready().map((pod) => pod.metadata.name));
    for (let i = 0; i < SIZE; i++) if (!present.has(`db-${i}`)) w.create(i);
    await w.run(130_000);
    const { disruptionsAllowed, currentHealthy, desiredHealthy, expectedPods, disruptedPods } =
      w.api.all(PodDisruptionBudgets)[0]!.status!;
    assert.deepEqual(
      [disruptionsAllowed, currentHealthy, desiredHealthy, expectedPods, disruptedPods],
      [2, 5, 3, 5, undefined],
    );
    w.stop.abort();
  });
}
