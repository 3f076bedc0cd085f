import assert from "node:assert/strict";
import { test } from "node:test";
import {
  DaemonSets,
  type Node,
  Nodes,
  Pods,
  ReplicaSets,
  type ResourceType,
  StatefulSets,
} from "@flotilla/api";
import { controllerRef } from "@flotilla/controller";
import { startDaemonSetController } from "../daemonset/controller.ts";
import { startReplicaSetController } from "../replicaset/controller.ts";
import { startStatefulSetController } from "../statefulset/controller.ts";
import { startControllers } from "../testing/controllers.ts";

const CONTROLLERS = [
  [DaemonSets, startDaemonSetController],
  [ReplicaSets, startReplicaSetController],
  [StatefulSets, startStatefulSetController],
] as const;
const labels = { app: "web" };
const spec = { containers: [{ name: "web", image: "web" }] };

for (const [type, start] of CONTROLLERS) {
  for (const app of ["web", "other"]) {
    test(`a ${type.kind} ignores another namespace's pod with app=${app} that names it as its owner`, async (t) => {
      const c = startControllers([start]);
      t.after(() => c.stop.abort());
      c.api.seed(Nodes, { metadata: { name: "n1" }, spec: {} } as Node);
      const [victim] = c.api.seed(type as ResourceType, {
        metadata: { name: "web", namespace: "victim" },
        spec: {
          selector: { matchLabels: labels },
          template: { metadata: { labels }, spec },
        },
      });
      c.api.seed(Pods, {
        metadata: {
          name: "web-0",
          namespace: "attacker",
          labels: { app },
          ownerReferences: [controllerRef(type, victim!)],
        },
        spec: { ...spec, nodeName: "n1" },
      });

      await c.run();

      const { items } = await c.api.list(Pods);
      assert.deepEqual(items.map(({ metadata }) => metadata.namespace).sort(), [
        "attacker",
        "victim",
      ]);
    });
  }
}
