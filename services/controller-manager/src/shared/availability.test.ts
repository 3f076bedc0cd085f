import assert from "node:assert/strict";
import { test } from "node:test";
import { DaemonSets, type Node, Nodes, ReplicaSets, StatefulSets } from "@flotilla/api";
import { startDaemonSetController } from "../daemonset/controller.ts";
import { startReplicaSetController } from "../replicaset/controller.ts";
import { startStatefulSetController } from "../statefulset/controller.ts";
import { startControllers } from "../testing/controllers.ts";
import { serve } from "../testing/kubelet.ts";

const CONTROLLERS = [
  [ReplicaSets, startReplicaSetController, "availableReplicas"],
  [DaemonSets, startDaemonSetController, "numberAvailable"],
  [StatefulSets, startStatefulSetController, "availableReplicas"],
] as const;

for (const [type, start, field] of CONTROLLERS) {
  for (const earlyMs of [1, 2]) {
    test(`a ${type.kind} counts a pod that becomes available ${earlyMs} ms into a reconciliation`, async (t) => {
      const { api, clock, run, stop } = startControllers([start]);
      t.after(() => stop.abort());
      api.seed(Nodes, { metadata: { name: "n" }, spec: {} } as Node);

      const labels = { app: "a" };
      const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "a" }] } };
      await api.create<unknown>(type, {
        metadata: { name: "a", namespace: "default" },
        spec: { selector: { matchLabels: labels }, template, minReadySeconds: 10 },
      });
      for (let i = 0; i < 3; i++) {
        await run(1000);
        await serve(api, clock);
      }

      // The timer fires early by the wall clock, which then catches up by 1 ms with each reading.
      const now = clock.now.bind(clock);
      let lagMs = earlyMs;
      t.mock.method(clock, "now", () => now() - Math.max(lagMs--, 0));
      await run(20_000);

      assert.equal(api.all<any>(type)[0].status[field], 1);
    });
  }
}
