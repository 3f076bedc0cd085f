import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  getControllerRef,
  isApiError,
  isPodActive,
  isPodReady,
  type KubeObject,
  type Pod,
  Pods,
  ReplicaSets,
  ReplicationControllers,
  type ResourceType,
} from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startReplicationController } from "../replicationcontroller/controller.ts";
import { startControllers } from "../testing/controllers.ts";
import { serve } from "../testing/kubelet.ts";
import { startReplicaSetController } from "./controller.ts";

const labels = { app: "web" };
const KINDS = [
  {
    type: ReplicaSets as ResourceType<any>,
    start: startReplicaSetController,
    selector: { matchLabels: labels },
  },
  {
    type: ReplicationControllers as ResourceType<any>,
    start: startReplicationController,
    selector: labels,
  },
];

/**
 * Simulates random events for a ReplicaSet or ReplicationController: scaling, pods that fail, are
 * evicted or lose their label, pods to adopt, an owner that is replaced, an API server that rejects
 * calls or closes watches, and for a while a second manager.
 * - Safety, with one manager and a current cache: no pod is created if there are enough, none is
 *   deleted unless there are too many, and an available pod is only deleted if all pods are
 *   available.
 * - Liveness, once faults stop: the number of pods is right.
 */
function setUp(random: Random, { type, start, selector }: (typeof KINDS)[number]) {
  const c = startControllers([start]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
  const minReadySeconds = pick(0, 0, 3);
  const fresh = (replicas: number) => ({
    metadata: { name: "web", namespace: "default" },
    spec: { replicas, minReadySeconds, selector, template },
  });
  c.api.seed(type, fresh(3));

  const set = () => c.api.all(type)[0]!;
  const members = () =>
    c.api.all(Pods).filter((pod) => pod.metadata.labels?.["app"] === "web" && isPodActive(pod));
  /**
   * Invariant violations. They are recorded because an error thrown here would only make the
   * controller retry.
   */
  const violations: string[] = [];
  /**
   * False while a manager's view may be stale, because its watches have closed, a call was
   * rejected, or another manager is active.
   */
  let isCacheCurrent = true;
  let byUser = false;
  c.api.react("create", "pods", ({ subresource }) => {
    const { length } = members();
    if (isCacheCurrent && !byUser && !subresource && length >= set().spec.replicas) {
      violations.push(`created pod ${length + 1}`);
    }
    return undefined;
  });
  c.api.react("delete", "pods", ({ name }) => {
    if (!isCacheCurrent || byUser) return undefined;
    const now = members();
    const victim = now.find((pod) => pod.metadata.name === name);
    if (now.length <= set().spec.replicas) violations.push(`deleted one of ${now.length} pods`);
    if (victim && isPodReady(victim) && !now.every(isPodReady)) {
      violations.push("deleted a ready pod before an unready one");
    }
    return undefined;
  });
  /**
   * Makes a call as a user or kubelet, to whom the invariants for controllers don't apply. Injected
   * errors may affect it, too.
   */
  const asUser = async (act: () => unknown) => {
    byUser = true;
    try {
      await act();
    } catch (error) {
      if (!isApiError(error)) throw error;
    } finally {
      byUser = false;
    }
  };
  const patch = (of: ResourceType<any>, { metadata }: KubeObject, body: object) =>
    c.api.patch(of, metadata.name!, { type: "merge", body }, { namespace: "default" });
  const one = (act: (pod: Pod) => unknown) =>
    asUser(() => members().length > 0 && act(pick(...members())));
  const size = (replicas: number) => asUser(() => patch(type, set(), { spec: { replicas } }));
  const kubelets = (works?: (pod: Pod) => boolean) => asUser(() => serve(c.api, c.clock, works));
  const rejections: (() => void)[] = [];
  const reject = (
    verb: "create" | "update" | "patch" | "delete",
    resource: string,
    times: number,
  ) => {
    let left = times;
    const stop = c.api.react(verb, resource, () => {
      // If a deletion is rejected, the pod stays, while others from the same attempt are deleted.
      isCacheCurrent = false;
      if (left-- > 0) {
        throw apiError(pick("ServiceUnavailable", "Forbidden", "Conflict"), "not now");
      }
      stop();
      return undefined;
    });
    rejections.push(stop);
  };
  const steps: Record<string, () => unknown> = {
    size: () => size(pick(0, 1, 2, 5, 9)),
    serve: () => kubelets(),
    "serve some": () => kubelets(() => pick(true, false)),
    evict: () =>
      one((pod) =>
        c.api.createSubresource(Pods, pod.metadata.name!, "eviction", {}, { namespace: "default" }),
      ),
    fail: () =>
      one((pod) =>
        c.api.updateStatus(Pods, { ...pod, status: { phase: pick("Failed", "Succeeded") } }),
      ),
    release: () =>
      one((pod) => patch(Pods, pod as KubeObject, { metadata: { labels: { app: "set-aside" } } })),
    stray: () =>
      asUser(() =>
        c.api.create(Pods, {
          metadata: { generateName: "stray-", namespace: "default", labels },
          spec: template.spec,
        }),
      ),
    /**
     * Deletes the object like `kubectl delete --cascade=orphan`, and creates a new one with the
     * same name.
     */
    replace: async () => {
      const { replicas } = set().spec;
      await c.api
        .delete(type, "web", { namespace: "default", propagationPolicy: "Orphan" })
        .catch(() => {});
      for (const pod of c.api.all(Pods)) {
        while (
          (pod.metadata.ownerReferences ?? []).length > 0 &&
          !(await patch(Pods, pod as KubeObject, { metadata: { ownerReferences: null } }).catch(
            () => undefined,
          ))
        ) {}
      }
      await c.run(50);
      while (set()?.metadata.deletionTimestamp) {
        await patch(type, set(), { metadata: { finalizers: null } }).catch(() => {});
      }
      if (!set()) c.api.seed(type, fresh(replicas));
    },
    reject: () =>
      reject(pick("create", "update", "patch", "delete"), pick("pods", type.resource), pick(1, 3)),
    drop: () => {
      isCacheCurrent = false;
      c.api.disconnectWatches();
    },
    second: async () => {
      isCacheCurrent = false;
      const other = startControllers([start], {}, c);
      await c.run(pick(100, 2_000));
      other.stop.abort();
    },
    wait: () => c.run(pick(100, 5_000, 61_000)),
  };
  const step = async () => {
    await steps[pick(...Object.keys(steps))]!();
    await c.run(2_000);
    isCacheCurrent = true;
  };
  const stopFaults = () => rejections.forEach((stop) => void stop());
  return { ...c, set, members, violations, size, step, kubelets, reject, stopFaults };
}

for (const [first, kind] of KINDS.entries()) {
  for (let seed = 1 + first; seed <= 12; seed += KINDS.length) {
    test(`a ${kind.type.kind} reaches the right number of pods, seed ${seed}`, async () => {
      const w = setUp(seededRandom(seed), kind);
      await w.run(500);
      for (let i = 0; i < 40; i++) {
        await w.step();
        assert.deepEqual(w.violations, [], `step ${i}`);
      }

      w.stopFaults();
      await w.size(0);
      await w.run(5_000);

      // The first creation fails, so the others are not attempted. The controller must not wait for
      // those pods.
      w.reject("create", "pods", 1);
      await w.size(6);
      for (let i = 0; i < 10; i++) {
        await w.run(4_000);
        await w.kubelets();
      }
      await w.run(5_000);

      const { replicas, fullyLabeledReplicas, readyReplicas, availableReplicas, conditions } =
        w.set().status;
      assert.deepEqual(
        [replicas, fullyLabeledReplicas, readyReplicas, availableReplicas, conditions ?? []],
        [6, 6, 6, 6, []],
      );
      assert.deepEqual(
        w.members().map((pod) => getControllerRef(pod)?.uid),
        Array(6).fill(w.set().metadata.uid),
      );
      assert.deepEqual(w.violations, []);
      w.stop.abort();
    });
  }
}
