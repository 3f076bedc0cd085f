import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  isApiError,
  isPodReady,
  isPodTerminating,
  PersistentVolumeClaims,
  type Pod,
  Pods,
  type StatefulSet,
  StatefulSets,
} from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { serve } from "../testing/kubelet.ts";
import { startStatefulSetController } from "./controller.ts";
import { isInOrdinalRange, parseOrdinal } from "./identity.ts";

/**
 * Simulates random events for a StatefulSet: new images (some bad), replica counts and partitions,
 * pods that fail, are evicted or whose node dies, an API server that rejects calls or closes
 * watches, and for a while a second manager.
 * - Safety: an available pod is only deleted for an update while all others are available.
 * - Liveness, once faults stop: the update completes.
 */
function setUp(random: Random) {
  const c = startControllers([startStatefulSetController]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  const labels = { app: "db" };
  const podManagementPolicy = pick("OrderedReady", "Parallel");
  const start = pick(0, 3);
  const claim = {
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  };
  const spec = (image: string, replicas: number, partition: number) => ({
    replicas,
    podManagementPolicy,
    ordinals: { start },
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "c", image }] } },
    volumeClaimTemplates: [claim],
    updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition } },
  });
  c.api.seed(StatefulSets, {
    metadata: { name: "db", namespace: "default" },
    spec: spec("good-0", 3, 0),
  } as StatefulSet);
  const db = () => c.api.all(StatefulSets)[0]!;
  const image = () => db().spec!.template.spec!.containers[0]!.image!;
  const change = (next: string, replicas: number, partition: number) =>
    c.api.update(StatefulSets, {
      ...db(),
      metadata: { ...db().metadata, resourceVersion: undefined },
      spec: spec(next, replicas, partition) as StatefulSet["spec"],
    });
  const isHealthy = (pod: Pod) => pod.spec!.containers[0]!.image!.startsWith("good");
  const runs = (pod: Pod) =>
    isPodReady(pod) && !isPodTerminating(pod) && pod.status?.phase === "Running";

  /**
   * True while the managers' caches are current. The invariants can't be checked with a stale
   * cache.
   */
  let isCacheFresh = true;
  let isUserAction = false;
  /**
   * Invariant violations. They are recorded because an error thrown here would only make the
   * controller retry.
   */
  const violations: string[] = [];
  c.api.react("delete", "pods", ({ name }) => {
    const expected = c.api.all(Pods).filter((pod) => isInOrdinalRange(db(), parseOrdinal(pod)));
    const victim = expected.find((pod) => pod.metadata.name === name);
    if (isUserAction || !isCacheFresh || !victim || !runs(victim)) return undefined;
    const down = db().spec!.replicas! - expected.filter(runs).length;
    if (down > 0) violations.push(`${name} is deleted while ${down} are down`);
    return undefined;
  });
  const byUser = async (act: () => Promise<unknown>) => {
    isUserAction = true;
    await act().finally(() => (isUserAction = false));
  };
  const any = () => pick(...c.api.all(Pods));
  const steps: Record<string, () => unknown> = {
    image: () =>
      change(
        `${pick("good", "good", "bad")}-${randomInt(random, 4)}`,
        db().spec!.replicas!,
        pick(0, 0, 2),
      ),
    size: () => change(image(), pick(0, 1, 2, 5), 0),
    serve: () => byUser(() => serve(c.api, c.clock, isHealthy)),
    evict: () =>
      byUser(
        async () => any() && c.api.delete(Pods, any().metadata.name!, { namespace: "default" }),
      ),
    fail: async () =>
      any() &&
      c.api.updateStatus(Pods, { ...any(), status: { phase: pick("Failed", "Succeeded") } }),
    refuse: () => {
      let left = pick(1, 3);
      const stop = c.api.react(
        pick("create", "update", "delete"),
        pick("pods", "persistentvolumeclaims", "controllerrevisions"),
        () => {
          if (left-- > 0) {
            throw apiError(pick("ServiceUnavailable", "Forbidden", "Conflict"), "not now");
          }
          stop();
          return undefined;
        },
      );
    },
    drop: () => {
      isCacheFresh = false;
      c.api.disconnectWatches();
    },
    second: async () => {
      const other = startControllers([startStatefulSetController], {}, c);
      await c.run(pick(100, 2_000));
      other.stop.abort();
    },
    wait: () => c.run(pick(100, 5_000)),
  };

  const step = async () => {
    // The injected errors are meant for the controllers, but the simulated users and kubelets get
    // them, too.
    await Promise.resolve(steps[pick(...Object.keys(steps))]!()).catch((error) => {
      if (!isApiError(error)) throw error;
    });
    await c.run(500);
    isCacheFresh = true;
  };
  const evictAll = () =>
    byUser(async () => {
      for (const pod of c.api.all(Pods)) {
        await c.api.delete(Pods, pod.metadata.name!, { namespace: "default" }).catch(() => {});
      }
    });
  return {
    ...c,
    db,
    violations,
    change,
    step,
    evictAll,
    serve: () => byUser(() => serve(c.api, c.clock, isHealthy)),
    start,
  };
}

for (let seed = 1; seed <= 16; seed++) {
  test(`a stateful set completes its update, seed ${seed}`, async () => {
    const w = setUp(seededRandom(seed));
    await w.run(500);
    for (let i = 0; i < 40; i++) {
      await w.step();
      assert.deepEqual(w.violations, [], `step ${i}`);
    }

    await w.change("good-final", 4, 0);
    // A broken pod of an old revision blocks an ordered StatefulSet until a user deletes it, as
    // upstream's documentation explains.
    for (let tries = 0; tries < 5; tries++) await w.evictAll();
    for (let i = 0; i < 40; i++) {
      await w.serve().catch(() => {});
      await w.run(2_000);
    }

    const { status } = w.db();
    assert.deepEqual(
      [
        status?.replicas,
        status?.updatedReplicas,
        status?.currentReplicas,
        status?.availableReplicas,
      ],
      [4, 4, 4, 4],
    );
    assert.equal(status?.currentRevision, status?.updateRevision);

    const names = [0, 1, 2, 3].map((i) => `db-${w.start + i}`);
    assert.deepEqual(
      w.api
        .all(Pods)
        .map((p) => `${p.metadata.name} ${p.spec!.containers[0]!.image}`)
        .sort(),
      names.map((name) => `${name} good-final`),
    );
    const claims = new Set(w.api.all(PersistentVolumeClaims).map((p) => p.metadata.name));
    for (const name of names) assert.ok(claims.has(`data-${name}`));
    w.stop.abort();
  });
}
