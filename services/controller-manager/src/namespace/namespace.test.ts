import assert from "node:assert/strict";
import { test } from "node:test";
import {
  type APIService,
  APIServices,
  apiError,
  ConfigMaps,
  CustomResourceDefinitions,
  type KubeObject,
  type Namespace,
  Namespaces,
  type Pod,
  Pods,
  type ResourceType,
} from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startNamespaceController } from "./controller.ts";

const NAME = "v1beta1.custom.metrics.k8s.io";

/** Creates the APIService of an available or unavailable extension server. */
const apiService = (available: boolean): APIService =>
  ({
    metadata: { name: NAME },
    spec: {
      group: "custom.metrics.k8s.io",
      version: "v1beta1",
      service: { name: "gone", namespace: "w" },
    },
    status: { conditions: [{ type: "Available", status: available ? "True" : "False" }] },
  }) as APIService;

const terminating = (): Namespace =>
  ({
    metadata: { name: "ns", deletionTimestamp: "2026-01-01T00:00:00Z" },
    spec: { finalizers: ["kubernetes"] },
    status: { phase: "Terminating" },
  }) as Namespace;

/** Returns the conditions that are True, as "reason: message". */
const problems = (namespace: Namespace | undefined) =>
  (namespace?.status?.conditions ?? [])
    .filter(({ status }) => status === "True")
    .map(({ reason, message }) => `${reason}: ${message}`);

test("an extension server that is down blocks a namespace, which reports why, until the APIService is deleted", async () => {
  const c = startControllers([startNamespaceController]);
  c.api.seed(APIServices, apiService(false));
  c.api.seed(Namespaces, terminating());
  await c.run(60_000);
  const [namespace] = c.api.all(Namespaces);
  assert.deepEqual(namespace?.spec?.finalizers, ["kubernetes"]);
  const version = "custom.metrics.k8s.io/v1beta1";
  assert.deepEqual(problems(namespace), [
    `DiscoveryFailed: Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: ${version}: stale GroupVersion discovery: ${version}`,
  ]);
  assert.equal(namespace?.status?.conditions?.length, 5);
  await c.api.delete(APIServices, NAME);
  await c.run(6_000);
  assert.deepEqual(c.api.all(Namespaces)[0]?.spec?.finalizers ?? [], []);
  c.stop.abort();
});

const METRICS = {
  group: "custom.metrics.k8s.io",
  version: "v1beta1",
  namespaced: true,
  extension: true,
} as const;
const Gauges: ResourceType<KubeObject> = { ...METRICS, resource: "gauges", kind: "Gauge" };
const Readings: ResourceType<KubeObject> = { ...METRICS, resource: "readings", kind: "Reading" };

/**
 * Serves discovery requests. Gauges can be deleted, but readings can't, since they are not stored
 * objects.
 */
function discovery(path: string): unknown {
  if (path !== "/apis/custom.metrics.k8s.io/v1beta1") throw apiError("NotFound", path);
  const verbs = { gauges: ["create", "delete", "get", "list"], readings: ["get", "list"] };
  const kinds = [Gauges, Readings].map(({ resource, kind }) => ({
    name: resource,
    kind,
    namespaced: true,
  }));
  return {
    resources: kinds.map((one) => ({ ...one, verbs: verbs[one.name as keyof typeof verbs] })),
  };
}

for (const collections of [true, false]) {
  test(`a namespace is deleted with its objects of extension servers, ${collections ? "all at once" : "one by one"}`, async () => {
    const c = startControllers([startNamespaceController]);
    c.extensionServer.read = async (path) => discovery(path);
    const refuse = () => {
      if (!collections) throw apiError("MethodNotAllowed", "no collections here");
    };
    c.api.react("deletecollection", "gauges", refuse);
    c.api.seed(APIServices, apiService(true));
    const named = (name: string, namespace: string) =>
      ({ metadata: { name, namespace } }) as KubeObject;
    c.api.seed(Gauges, named("a", "ns"), named("b", "ns"), named("a", "other"));
    c.api.seed(Readings, named("a", "ns"));
    c.api.seed(Namespaces, terminating());
    await c.run(5_000);
    assert.deepEqual(
      c.api.all(Gauges).map(({ metadata }) => metadata.namespace),
      ["other"],
    );
    assert.equal(c.api.all(Readings).length, 1);
    assert.deepEqual(c.api.all(Namespaces)[0]?.spec?.finalizers ?? [], []);
    c.stop.abort();
  });
}

test("an available server that does not list its kinds blocks the namespace", async () => {
  const c = startControllers([startNamespaceController]);
  c.extensionServer.read = () =>
    Promise.reject(apiError("ServiceUnavailable", "service unavailable"));
  c.api.seed(APIServices, apiService(true));
  c.api.seed(Namespaces, terminating());
  await c.run(5_000);
  assert.match(problems(c.api.all(Namespaces)[0])[0]!, /^DiscoveryFailed: /);
  c.extensionServer.read = async (path) => discovery(path);
  await c.run(20_000);
  assert.deepEqual(c.api.all(Namespaces)[0]?.spec?.finalizers ?? [], []);
  c.stop.abort();
});

test("the conditions name content with a finalizer", async () => {
  const c = startControllers([startNamespaceController]);
  c.api.seed(ConfigMaps, {
    metadata: { name: "held", namespace: "ns", finalizers: ["example.com/hold"] },
  } as KubeObject);
  c.api.seed(Namespaces, terminating());
  await c.run(5_000);
  assert.deepEqual(problems(c.api.all(Namespaces)[0]), [
    "SomeResourcesRemain: Some resources are remaining: configmaps. has 1 resource instances",
    "SomeFinalizersRemain: Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances",
  ]);
  c.stop.abort();
});

test("pods are deleted before the objects that they may still need", async () => {
  const c = startControllers([startNamespaceController]);
  const withFinalizer = {
    metadata: { name: "p", namespace: "ns", finalizers: ["example.com/hold"] },
    spec: { containers: [{ name: "c", image: "i" }] },
  };
  c.api.seed(Pods, withFinalizer as Pod);
  c.api.seed(ConfigMaps, { metadata: { name: "settings", namespace: "ns" } } as KubeObject);
  c.api.seed(Namespaces, terminating());
  await c.run(5_000);
  assert.equal(c.api.all(ConfigMaps).length, 1);
  await c.api.update(Pods, {
    ...c.api.all(Pods)[0]!,
    metadata: { ...c.api.all(Pods)[0]!.metadata, finalizers: [] },
  });
  await c.run(5_000);
  assert.deepEqual([c.api.all(Pods), c.api.all(ConfigMaps)], [[], []]);
  assert.deepEqual(c.api.all(Namespaces)[0]?.spec?.finalizers ?? [], []);
  c.stop.abort();
});

test("custom resources are deleted with their namespace, even if they are called pods", async () => {
  const c = startControllers([startNamespaceController]);
  const Whales: ResourceType<KubeObject> = {
    group: "example.com",
    version: "v1",
    resource: "pods",
    kind: "Pod",
    namespaced: true,
  };
  c.api.seed<any>(CustomResourceDefinitions, {
    metadata: { name: "pods.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "pods", kind: "Pod" },
      versions: [{ name: "v1", served: true, storage: true }],
    },
    status: { conditions: [{ type: "Established", status: "True" }] },
  });
  c.api.seed(Whales, { metadata: { name: "w", namespace: "ns" } });
  c.api.seed(Namespaces, terminating());

  await c.run(5_000);
  assert.deepEqual(c.api.all(Whales), []);
  assert.deepEqual(c.api.all(Namespaces)[0]?.spec?.finalizers ?? [], []);
  c.stop.abort();
});
