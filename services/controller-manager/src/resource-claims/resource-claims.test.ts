import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  Events,
  type Pod,
  Pods,
  ResourceClaims,
  ResourceClaimTemplates,
} from "@flotilla/api";
import { startControllers } from "../testing/controllers.ts";
import { startResourceClaimController } from "./controller.ts";

const IN = { namespace: "default" };
const pod = (template: string): Pod => ({
  metadata: { name: "train", ...IN },
  spec: {
    containers: [{ name: "c", image: "i" }],
    resourceClaims: [{ name: "gpu", resourceClaimTemplateName: template }],
  },
});
const template = {
  metadata: { name: "one-gpu", ...IN },
  spec: {
    metadata: { labels: { team: "x" } },
    spec: { devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] } },
  },
};

test("a pod gets its own claim as soon as the template exists, and the claim is deleted when the pod has finished", async () => {
  const c = startControllers([startResourceClaimController]);
  await c.api.create(Pods, pod("one-gpu"));
  await c.run();
  assert.match(
    c.api.all(Events)[0]!.message!,
    /^PodResourceClaim gpu: resource claim template "one-gpu": .* not found$/,
  );

  await c.api.create(ResourceClaimTemplates, template);
  await c.run();
  const [claim] = c.api.all(ResourceClaims);
  assert.match(claim!.metadata.name!, /^train-gpu-/);
  assert.deepEqual(
    [claim!.metadata.labels, claim!.spec],
    [{ team: "x" }, c.api.all(ResourceClaimTemplates)[0]!.spec.spec],
  );

  const [generated] = c.api.all(Pods);
  const owner = {
    apiVersion: "v1",
    kind: "Pod",
    name: "train",
    uid: generated!.metadata.uid,
    controller: true,
  };
  assert.deepEqual(claim!.metadata.ownerReferences, [owner]);
  assert.deepEqual(generated!.status?.resourceClaimStatuses, [
    { name: "gpu", resourceClaimName: claim!.metadata.name },
  ]);

  await c.run(60_000);
  assert.equal(c.api.all(ResourceClaims).length, 1, "only one");

  await c.api.updateStatus(Pods, {
    ...generated!,
    status: { ...generated!.status, phase: "Succeeded" },
  });
  await c.run();
  assert.equal(c.api.all(ResourceClaims).length, 0);
  c.stop.abort();
});

test("no claim is created if the pod's status says that it isn't needed", async () => {
  const c = startControllers([startResourceClaimController]);
  const resourceClaimStatuses = [{ name: "gpu" }];
  c.api.seed(ResourceClaimTemplates, template as never);
  c.api.seed(Pods, { ...pod("one-gpu"), status: { resourceClaimStatuses } });
  await c.run();
  assert.deepEqual(
    [c.api.all(ResourceClaims), c.api.all(Pods)[0]!.status?.resourceClaimStatuses],
    [[], resourceClaimStatuses],
  );
  c.stop.abort();
});

test("the devices of a shared claim are released when its last pod has finished", async () => {
  const c = startControllers([startResourceClaimController]);
  const [consumer] = c.api.seed(Pods, { ...pod("x"), status: { phase: "Running" } });
  const reservedFor = [
    { resource: "pods", name: "train", uid: consumer!.metadata.uid! },
    { resource: "pods", name: "gone", uid: "1" },
  ];
  const finalizers = ["resource.kubernetes.io/delete-protection"];
  c.api.seed(ResourceClaims, {
    metadata: { name: "shared", finalizers, ...IN },
    spec: {},
    status: { allocation: {}, reservedFor },
  });
  await c.run();

  const claim = () => c.api.all(ResourceClaims)[0]!;
  assert.deepEqual(
    [claim().status?.reservedFor?.length, claim().status?.allocation],
    [1, { devices: {} }],
  );

  await c.api.delete(Pods, "train", IN);
  await c.run();
  assert.deepEqual(
    [claim().status?.reservedFor ?? [], claim().status?.allocation, claim().metadata.finalizers],
    [[], undefined, undefined],
  );
  c.stop.abort();
});

test("a claim keeps its finalizer while the scheduler allocates its devices, and loses it when it is deleted", async () => {
  const c = startControllers([startResourceClaimController]);
  // The scheduler writes the finalizer first and the allocation afterwards.
  const finalizers = ["resource.kubernetes.io/delete-protection"];
  c.api.seed(ResourceClaims, { metadata: { name: "shared", finalizers, ...IN }, spec: {} });
  await c.run(5_000);
  assert.deepEqual(c.api.all(ResourceClaims)[0]!.metadata.finalizers, finalizers);
  await c.api.delete(ResourceClaims, "shared", IN);
  await c.run(5_000);
  assert.equal(c.api.all(ResourceClaims).length, 0);
  c.stop.abort();
});

test("a claim stays reserved for a pod that the controller hasn't seen yet", async () => {
  const c = startControllers([startResourceClaimController]);
  await c.run();

  const restore = c.api.react("watch", "pods", () => {
    throw apiError("ServiceUnavailable", "not now");
  });
  c.api.disconnectWatches();
  const [consumer] = c.api.seed(Pods, pod("x"));
  const reservedFor = [{ resource: "pods", name: "train", uid: consumer!.metadata.uid! }];
  c.api.seed(ResourceClaims, {
    metadata: { name: "shared", ...IN },
    spec: {},
    status: { allocation: {}, reservedFor },
  });
  await c.run(5_000);
  assert.deepEqual(c.api.all(ResourceClaims)[0]!.status?.reservedFor, reservedFor);

  await c.api.delete(Pods, "train", { ...IN, gracePeriodSeconds: 0 });
  restore();
  c.api.seed(Pods, { ...pod("x"), metadata: { name: "other", ...IN } });
  c.api.seed(ResourceClaims, {
    metadata: { name: "next", ...IN },
    spec: {},
    status: { allocation: {}, reservedFor },
  });
  await c.run(5_000);
  assert.equal(
    c.api.all(ResourceClaims)[1]!.status?.reservedFor?.length ?? 0,
    0,
    "the pod has gone",
  );
  c.stop.abort();
});

test("a pod that bypasses the scheduler becomes a consumer of its claim as soon as that is allocated", async () => {
  const c = startControllers([startResourceClaimController]);
  const { metadata, spec } = pod("x");
  const resourceClaims = [{ name: "gpu", resourceClaimName: "shared" }];
  const [consumer] = c.api.seed(Pods, {
    metadata,
    spec: { ...spec!, nodeName: "w1", resourceClaims },
  });
  c.api.seed(Pods, {
    metadata: { name: "unscheduled", ...IN },
    spec: { ...spec!, resourceClaims },
  });
  const [claim] = c.api.seed(ResourceClaims, { metadata: { name: "shared", ...IN }, spec: {} });
  await c.run();

  const status = () => c.api.all(ResourceClaims)[0]!.status;
  assert.equal(status()?.reservedFor, undefined);

  await c.api.updateStatus(ResourceClaims, { ...claim!, status: { allocation: {} } });
  await c.run();
  assert.deepEqual(status()?.reservedFor, [
    { resource: "pods", name: "train", uid: consumer!.metadata.uid },
  ]);

  await c.api.updateStatus(Pods, { ...consumer!, status: { phase: "Succeeded" } });
  await c.run();
  assert.deepEqual(status()?.reservedFor ?? [], []);
  assert.ok(status()?.allocation, "devices that the scheduler has not allocated stay");
  c.stop.abort();
});

test("a pod that is deleted before it has a node releases its claim, even if a finalizer keeps the pod", async () => {
  const c = startControllers([startResourceClaimController]);
  const metadata = {
    name: "train",
    ...IN,
    finalizers: ["x/y"],
    deletionTimestamp: "2026-01-01T00:00:00Z",
  };
  const [consumer] = c.api.seed(Pods, { ...pod("x"), metadata });
  const reservedFor = [{ resource: "pods", name: "train", uid: consumer!.metadata.uid! }];
  c.api.seed(ResourceClaims, {
    metadata: { name: "shared", ...IN },
    spec: {},
    status: { allocation: {}, reservedFor },
  });
  await c.run();
  assert.deepEqual(c.api.all(ResourceClaims)[0]!.status?.reservedFor ?? [], []);
  c.stop.abort();
});

test("an event reports why the server has rejected a pod's claim", async () => {
  const c = startControllers([startResourceClaimController]);
  c.api.react("create", "resourceclaims", () => {
    throw apiError("Forbidden", "exceeded quota");
  });
  c.api.seed(ResourceClaimTemplates, template as never);
  c.api.seed(Pods, pod("one-gpu"));
  await c.run();
  assert.equal(
    c.api.all(Events)[0]?.message,
    "PodResourceClaim gpu: create ResourceClaim : exceeded quota",
  );
  c.stop.abort();
});
