import assert from "node:assert/strict";
import { test } from "node:test";
import { type ApiError, apiError, type Pod, Pods, resourceType } from "@flotilla/api";
import { FakeClock } from "@flotilla/testing";
import { FakeApiClient } from "./index.ts";

const containers = [{ name: "c", image: "i" }];
const pod = (name: string, over: Partial<Pod> = {}): Pod => ({
  spec: { containers },
  ...over,
  metadata: { name, namespace: "default", ...over.metadata },
});
const reason = async (call: Promise<unknown>) =>
  call.then(
    () => "ok",
    (e) => (e as ApiError).reason,
  );

test("errors have the same reasons as those of the real API", async () => {
  const api = new FakeApiClient(new FakeClock());
  const [a] = api.seed(Pods, pod("a"));
  assert.equal(await reason(api.create(Pods, pod("a"))), "AlreadyExists");
  assert.equal(await reason(api.get(Pods, "b", { namespace: "default" })), "NotFound");
  assert.equal(
    await reason(api.update(Pods, { ...a!, metadata: { ...a!.metadata, labels: { x: "y" } } })),
    "ok",
  );
  assert.equal(await reason(api.update(Pods, a!)), "Conflict");
  api.react("create", "pods", () => {
    throw apiError("Forbidden", "quota");
  });
  const stop = api.react("create", "pods", () => undefined);
  stop();
  // Removing a reactor twice must not remove another one.
  stop();
  assert.equal(await reason(api.create(Pods, pod("c"))), "Forbidden");
});

test("a request for a namespaced object must name its namespace, as on the real server", async () => {
  const api = new FakeApiClient(new FakeClock());
  const nowhere = { metadata: { name: "a" }, spec: { containers } };
  assert.equal(await reason(api.create(Pods, nowhere)), "MethodNotAllowed");
  api.seed(Pods, pod("a"));
  for (const call of [api.get(Pods, "a"), api.update(Pods, nowhere), api.delete(Pods, "a")]) {
    assert.equal(await reason(call), "NotFound");
  }
  assert.throws(() => api.seed(Pods, nowhere), /Pod a needs a namespace/);
});

test("status and spec are written separately, and generation follows the spec", async () => {
  const api = new FakeApiClient(new FakeClock());
  const [a] = api.seed(Pods, pod("a"));
  const newer = { ...a!.spec!, containers: [{ ...a!.spec!.containers[0]!, image: "newer" }] };
  const one = await api.updateStatus(Pods, { ...a!, spec: newer, status: { phase: "Running" } });
  assert.deepEqual(
    [one.status?.phase, one.spec?.containers[0]?.image, one.metadata.generation],
    ["Running", "i", 1],
  );
  const two = await api.update(Pods, { ...one, spec: newer, status: { phase: "Failed" } });
  assert.deepEqual(
    [two.status?.phase, two.spec?.containers[0]?.image, two.metadata.generation],
    ["Running", "newer", 2],
  );
});

test("objects get their defaults, and invalid ones are rejected", async () => {
  const api = new FakeApiClient(new FakeClock());
  const created = await api.create(Pods, pod("a"));
  assert.deepEqual([created.spec?.restartPolicy, created.status?.phase], ["Always", "Pending"]);
  assert.equal(await reason(api.create(Pods, pod("b", { spec: { containers: [] } }))), "Invalid");
  assert.equal(await reason(api.create(Pods, { ...pod("b"), spek: {} } as Pod)), "BadRequest");
  const body = { spec: { nodeName: "n" } };
  assert.equal(
    await reason(api.patch(Pods, "a", { type: "merge", body }, { namespace: "default" })),
    "Invalid",
  );
});

test("kinds that aren't built in have a status and a scale, too", async () => {
  const Widgets = resourceType<any>("example.com", "v1", "widgets", "Widget");
  const api = new FakeApiClient(new FakeClock());
  await api.create(Widgets, {
    metadata: { name: "w", namespace: "default" },
    spec: { replicas: 1 },
  });
  const scale = await api.get(Widgets, "w", { namespace: "default", subresource: "scale" });
  await api.update(
    Widgets,
    { ...scale, spec: { replicas: 3 } },
    { namespace: "default", subresource: "scale" },
  );
  await api.updateStatus(Widgets, {
    metadata: { name: "w", namespace: "default" },
    status: { replicas: 2 },
  });
  const [w] = api.all(Widgets);
  assert.deepEqual([w.spec, w.status], [{ replicas: 3 }, { replicas: 2 }]);
});

test("deletion waits for finalizers and for a kubelet", async () => {
  const api = new FakeApiClient(new FakeClock());
  api.seed(
    Pods,
    pod("held", { metadata: { finalizers: ["x/y"] } }),
    pod("run", { spec: { containers, nodeName: "n" } }),
    pod("free"),
  );
  for (const name of ["held", "run", "free"]) {
    await api.delete(Pods, name, { namespace: "default" });
  }
  const left = api.all(Pods).map((p) => [p.metadata.name, p.metadata.deletionGracePeriodSeconds]);
  assert.deepEqual(left, [
    ["held", 0],
    ["run", 30],
  ]);
  await api.patch(
    Pods,
    "held",
    { type: "merge", body: { metadata: { finalizers: null } } },
    { namespace: "default" },
  );
  await api.delete(Pods, "run", { namespace: "default", gracePeriodSeconds: 0 });
  assert.deepEqual(api.all(Pods), []);
});

test("a filtered watch turns changes into ADDED and DELETED", async () => {
  const api = new FakeApiClient(new FakeClock());
  const stop = new AbortController();
  api.seed(Pods, pod("a"));

  const seen: string[] = [];
  const done = (async () => {
    for await (const e of api.watch(Pods, {
      fieldSelector: "spec.nodeName=n",
      signal: stop.signal,
    })) {
      if (e.type !== "BOOKMARK") seen.push(`${e.type} ${e.object.metadata.name}`);
      if (seen.length === 2) stop.abort();
    }
  })();
  await Promise.resolve();

  await api.createSubresource(
    Pods,
    "a",
    "binding",
    { target: { name: "n" } },
    { namespace: "default" },
  );
  await api.delete(Pods, "a", { namespace: "default", gracePeriodSeconds: 0 });
  await done;

  assert.deepEqual(seen, ["ADDED a", "DELETED a"]);
});
