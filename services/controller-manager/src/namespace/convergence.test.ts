import assert from "node:assert/strict";
import { test } from "node:test";
import {
  APIServices,
  apiError,
  ConfigMaps,
  CustomResourceDefinitions,
  isApiError,
  type KubeObject,
  Namespaces,
  Pods,
  type ResourceType,
  Secrets,
} from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { serve } from "../testing/kubelet.ts";
import { startNamespaceController } from "./controller.ts";

const Widgets: ResourceType<KubeObject> = {
  group: "example.com",
  version: "v1",
  resource: "widgets",
  kind: "Widget",
  namespaced: true,
};
const TYPES = [Pods, ConfigMaps, Secrets, Widgets] as ResourceType<any>[];
const NAMES = ["a", "b"];
const widgetDefinition = {
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "widgets", kind: "Widget" },
    versions: [{ name: "v1", served: true, storage: true }],
  },
  status: { conditions: [{ type: "Established", status: "True" }] },
};
const apiService = (available: boolean) => ({
  metadata: { name: "v1.metrics" },
  spec: { group: "metrics", version: "v1", service: { name: "m", namespace: "kube-system" } },
  status: { conditions: [{ type: "Available", status: available ? "True" : "False" }] },
});

/**
 * Simulates random events for two namespaces. They are filled, deleted and recreated with the same
 * name, while finalizers and running pods hold their content, an extension server is down, the API
 * server rejects calls or closes watches, and for a while there is a second manager.
 * - Safety: only terminating namespaces are emptied, pods first, and none is removed before it is
 *   empty.
 * - Liveness, once faults stop: deleted namespaces are gone, and everything else still exists.
 */
function setUp(random: Random) {
  const c = startControllers([startNamespaceController]);
  // The extension server reports that it has no resources.
  c.extensionServer.read = async () => ({ resources: [] });
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  c.api.seed<any>(CustomResourceDefinitions, widgetDefinition);
  c.api.seed<any>(APIServices, apiService(true));
  const find = (name: string) =>
    c.api.all(Namespaces).find(({ metadata }) => metadata.name === name);
  const isActive = (name: string) =>
    find(name) !== undefined && !find(name)!.metadata.deletionTimestamp;
  const content = (namespace: string) =>
    TYPES.flatMap((type) =>
      c.api.all<KubeObject>(type, namespace).map((object) => ({ type, object })),
    );

  /**
   * Invariant violations. They are recorded because an error thrown here would only make the
   * controller retry.
   */
  const violations: string[] = [];
  c.api.react("deletecollection", "*", ({ resource, namespace }) => {
    if (!find(namespace!)) return undefined;
    if (isActive(namespace!)) {
      violations.push(`deleted the ${resource} of namespace ${namespace}, which is active`);
    }
    if (resource !== "pods" && c.api.all(Pods, namespace).length > 0) {
      violations.push(`deleted ${resource} before the pods using them`);
    }
    return undefined;
  });
  c.api.react("update", "namespaces", ({ subresource, name, body }) => {
    if (
      subresource !== "finalize" ||
      body.metadata.resourceVersion !== find(name!)?.metadata.resourceVersion
    ) {
      return undefined;
    }
    const left = content(name!).length;
    if (left > 0) violations.push(`finalized namespace ${name} with ${left} objects in it`);
    return undefined;
  });

  /** Makes a call as a user or kubelet. Injected errors may affect it, too. */
  const asUser = async (act: () => unknown) => {
    try {
      await act();
    } catch (error) {
      if (!isApiError(error)) throw error;
    }
  };
  /** Names of the objects that must still exist at the end. */
  const kept = new Set<string>();
  let createdCount = 0;
  const fill = () =>
    asUser(async () => {
      // As the real API server does, create nothing in a namespace that is being deleted.
      const namespace = pick(...NAMES);
      if (!isActive(namespace)) return;
      const name = `o${createdCount++}`;
      const finalizers = pick([], [], ["example.com/hold"]);
      const type = pick(...TYPES);
      const spec = { containers: [{ name: "c", image: "i" }] };
      const object = await c.api.create(type, {
        metadata: { name, namespace, finalizers },
        ...(type === Pods ? { spec } : {}),
      });
      kept.add(object.metadata.uid);
    });
  const begin = (name: string) => {
    if (!find(name)) {
      c.api.seed<any>(Namespaces, { metadata: { name }, spec: { finalizers: ["kubernetes"] } });
    }
  };
  const end = (name: string) =>
    asUser(async () => {
      if (!isActive(name)) return;
      await c.api.delete(Namespaces, name);
      for (const { object } of content(name)) kept.delete(object.metadata.uid!);
    });
  const removeFinalizers = () =>
    asUser(async () => {
      for (const { type, object } of NAMES.flatMap(content)) {
        const { name, namespace, deletionTimestamp, finalizers = [] } = object.metadata;
        if (!deletionTimestamp || finalizers.length === 0) continue;
        await c.api.patch(
          type,
          name!,
          { type: "merge", body: { metadata: { finalizers: null } } },
          { namespace },
        );
      }
    });
  const evict = async () => {
    const pods = c.api.all(Pods);
    if (pods.length === 0) return;
    const { name, namespace, uid } = pick(...pods).metadata;
    await c.api.delete(Pods, name!, { namespace, gracePeriodSeconds: 0 });
    kept.delete(uid!);
  };
  const kubelets = () => asUser(() => serve(c.api, c.clock));
  const extension = (available: boolean) =>
    asUser(() => c.api.updateStatus<any>(APIServices, apiService(available)));
  const rejections: (() => void)[] = [];
  const refuse = (
    verb: "list" | "update" | "deletecollection" | "watch",
    resource: string,
    times: number,
  ) => {
    let left = times;
    const stop = c.api.react(verb, resource, () => {
      if (left-- > 0) throw apiError(pick("ServiceUnavailable", "Forbidden"), "not now");
      stop();
      return undefined;
    });
    rejections.push(stop);
  };
  const steps: Record<string, () => unknown> = {
    begin: () => NAMES.forEach(begin),
    fill: async () => {
      for (let i = 0; i < 4; i++) await fill();
    },
    end: () => end(pick(...NAMES)),
    "remove finalizers": removeFinalizers,
    kubelets,
    extension: () => extension(pick(true, false)),
    refuse: () =>
      refuse(
        pick("list", "update", "deletecollection"),
        pick(...TYPES, Namespaces).resource,
        pick(1, 3),
      ),
    /**
     * Deletes a namespace and delays its events, so that they arrive later than those of its
     * content.
     */
    drop: async () => {
      await end(pick(...NAMES));
      await c.run(50);
      refuse("watch", "namespaces", pick(2, 6));
      c.api.disconnectWatches();
      await c.run(1);
      await kubelets();
      await removeFinalizers();
      await c.run(pick(10, 1_100));
      NAMES.forEach(begin);
      for (let i = 0; i < 4; i++) await fill();
      await asUser(evict);
    },
    second: async () => {
      const other = startControllers([startNamespaceController], {}, c);
      other.extensionServer.read = c.extensionServer.read;
      await c.run(pick(100, 2_000));
      other.stop.abort();
    },
  };
  const step = async () => {
    await steps[pick(...Object.keys(steps))]!();
    await c.run(pick(10, 1_000, 3_000));
  };
  const stopFaults = () => rejections.forEach((stop) => void stop());
  const left = () => new Set(NAMES.flatMap(content).map(({ object }) => object.metadata.uid!));
  return {
    ...c,
    find,
    isActive,
    violations,
    step,
    end,
    removeFinalizers,
    kubelets,
    extension,
    stopFaults,
    kept,
    left,
  };
}

for (let seed = 1; seed <= 8; seed++) {
  test(`deleted namespaces disappear with all their content, and others lose nothing, seed ${seed}`, async () => {
    const w = setUp(seededRandom(seed));
    await w.run(500);
    for (let i = 0; i < 60; i++) {
      await w.step();
      assert.deepEqual(w.violations, [], `step ${i}`);
    }
    w.stopFaults();
    await w.extension(true);
    await w.end("a");
    for (let i = 0; i < 5; i++) {
      await w.run(10_000);
      await w.kubelets();
      await w.removeFinalizers();
    }
    await w.run(20_000);
    assert.deepEqual(w.violations, []);
    assert.equal(w.find("a"), undefined);
    assert.ok(w.isActive("b") || !w.find("b"), "namespace b is still being deleted");
    assert.deepEqual(w.left(), w.kept);
    w.stop.abort();
  });
}
