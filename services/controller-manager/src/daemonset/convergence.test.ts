import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  type DaemonSet,
  DaemonSets,
  isApiError,
  isPodTerminating,
  type Node,
  Nodes,
  type Pod,
  Pods,
} from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { serve } from "../testing/kubelet.ts";
import { startDaemonSetController } from "./controller.ts";
import { targetNode } from "./template.ts";

/**
 * Simulates random events for a DaemonSet: new images (some bad), nodes that are added, removed and
 * tainted, pods that fail or are deleted, an API server that rejects calls or closes watches, and
 * for a while a second manager.
 * - Safety: no node has more than one pod, or two with maxSurge.
 * - Liveness, once faults stop: one healthy pod on each node.
 */
function setUp(random: Random) {
  const c = startControllers([startDaemonSetController]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;

  const labels = { app: "d" };
  const rollingUpdate = pick(
    { maxUnavailable: 1 },
    { maxUnavailable: "50%" },
    { maxUnavailable: 0, maxSurge: 1 },
  );
  const spec = (image: string) => ({
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "c", image }] } },
    updateStrategy: { type: "RollingUpdate", rollingUpdate },
  });
  const node = (name: string): Node => ({ metadata: { name, labels: {} }, spec: {} }) as Node;
  c.api.seed(Nodes, node("n1"), node("n2"), node("n3"));
  c.api.seed(DaemonSets, {
    metadata: { name: "d", namespace: "default" },
    spec: spec("good-0"),
  } as DaemonSet);

  const change = (image: string) => {
    const [set] = c.api.all(DaemonSets);
    const metadata = { ...set!.metadata, resourceVersion: undefined };
    return c.api.update(DaemonSets, { ...set!, metadata, spec: spec(image) as DaemonSet["spec"] });
  };
  const works = (pod: Pod) => pod.spec!.containers[0]!.image!.startsWith("good");
  const getNode = (pod: Pod) => targetNode(pod)!;
  const any = () => pick(...c.api.all(Pods));
  const taint = (name: string, taints: object[]) =>
    c.api.patch(Nodes, name, { type: "merge", body: { spec: { taints } } });

  const steps: Record<string, () => unknown> = {
    image: () => change(`${pick("good", "good", "bad")}-${randomInt(random, 4)}`),
    serve: () => serve(c.api, c.clock, works, getNode),
    delete: async () => any() && c.api.delete(Pods, any().metadata.name!, { namespace: "default" }),
    fail: async () => any() && c.api.updateStatus(Pods, { ...any(), status: { phase: "Failed" } }),
    addNode: () => c.api.create(Nodes, node("n4")),
    removeNode: () => c.api.delete(Nodes, "n4"),
    taint: () => taint("n1", [{ key: "x", effect: pick("NoSchedule", "NoExecute") }]),
    clear: () => taint("n1", []),
    refuse: () => {
      let left = pick(1, 3);
      const stop = c.api.react(
        pick("create", "update", "delete"),
        pick("pods", "daemonsets", "controllerrevisions"),
        () => {
          if (left-- > 0) {
            throw apiError(pick("ServiceUnavailable", "Forbidden", "Conflict"), "not now");
          }
          stop();
          return undefined;
        },
      );
    },
    dropWatches: () => c.api.disconnectWatches(),
    secondManager: async () => {
      const other = startControllers([startDaemonSetController], {}, c);
      await c.run(pick(100, 2_000));
      other.stop.abort();
    },
    wait: () => c.run(pick(100, 5_000)),
  };

  const step = async () => {
    // The rejected calls are meant for the controllers, but the simulated users and kubelets get
    // them, too.
    await Promise.resolve(steps[pick(...Object.keys(steps))]!()).catch((error) => {
      if (!isApiError(error)) throw error;
    });
    await c.run(500);
  };

  const perNode = () =>
    Map.groupBy(
      c.api.all(Pods).filter((pod) => !isPodTerminating(pod)),
      targetNode,
    );
  return {
    ...c,
    change,
    step,
    taint,
    perNode,
    maxPods: rollingUpdate.maxSurge ? 2 : 1,
    serve: () => serve(c.api, c.clock, works, getNode),
  };
}

for (let seed = 1; seed <= 12; seed++) {
  test(`a daemon set converges, seed ${seed}`, async () => {
    const w = setUp(seededRandom(seed));
    await w.run(500);
    for (let i = 0; i < 30; i++) {
      await w.step();
      for (const [node, pods] of w.perNode()) {
        assert.ok(pods.length <= w.maxPods, `${pods.length} pods on ${node}`);
      }
    }

    for (let i = 0; i < 5; i++) await w.taint("n1", []).catch(() => {});
    for (let i = 0; i < 5; i++) await w.change("good-final").catch(() => {});
    for (let i = 0; i < 40; i++) {
      await w.serve().catch(() => {});
      await w.run(5_000);
    }

    const nodes = w.api.all(Nodes).map((node) => node.metadata.name!);
    const [set] = w.api.all(DaemonSets);
    const { desiredNumberScheduled, updatedNumberScheduled, numberAvailable } = set!.status!;
    assert.deepEqual(
      [desiredNumberScheduled, updatedNumberScheduled, numberAvailable],
      Array(3).fill(nodes.length),
    );

    const found = [...w.perNode()].map(([node, pods]) => [
      node,
      ...pods.map((pod) => pod.spec!.containers[0]!.image),
    ]);
    assert.deepEqual(
      found.sort(),
      nodes.sort().map((node) => [node, "good-final"]),
    );
    w.stop.abort();
  });
}
