import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { Pod, ResourceQuota } from "../kinds/core/types.ts";
import type { KubeObject } from "../types.ts";
import {
  chargeQuota,
  missingRequirements,
  quotaResources,
  refundQuota,
  usageDelta,
} from "./charge.ts";
import type { DeviceObjects } from "./device-usage.ts";
import { quotaUsage } from "./usage.ts";

const NO_DEVICES: DeviceObjects = {
  deviceClass: () => undefined,
  pod: () => undefined,
  claims: () => [],
};
const PODS = { group: "", resource: "pods" };
const SERVICES = { group: "", resource: "services" };

function uses(
  what: string,
  target: { group: string; resource: string },
  body: object,
  expected: Record<string, string>,
): void {
  test(`${what} uses ${JSON.stringify(expected)}`, () => {
    assert.deepEqual(
      quotaUsage(target, { metadata: {}, ...body } as KubeObject, 0, NO_DEVICES),
      expected,
    );
  });
}

const containers = (...list: [Record<string, string>?, Record<string, string>?][]) => ({
  containers: list.map(([requests, limits], i) => ({
    name: `c${i}`,
    resources: { ...(requests && { requests }), ...(limits && { limits }) },
  })),
});

const gpus = (count: number) => ({ deviceClassName: "gpu", allocationMode: "ExactCount", count });
uses(
  "a ResourceClaim",
  { group: "resource.k8s.io", resource: "resourceclaims" },
  {
    spec: {
      devices: {
        requests: [
          { exactly: gpus(2) },
          { firstAvailable: [gpus(1), gpus(4), { deviceClassName: "nic", allocationMode: "All" }] },
        ],
      },
    },
  },
  {
    "count/resourceclaims.resource.k8s.io": "1",
    "gpu.deviceclass.resource.k8s.io/devices": "6",
    "nic.deviceclass.resource.k8s.io/devices": "32",
    "requests.deviceclass.resource.kubernetes.io/gpu": "6",
    "requests.deviceclass.resource.kubernetes.io/nic": "32",
  },
);
uses(
  "a deployment",
  { group: "apps", resource: "deployments" },
  {},
  { "count/deployments.apps": "1" },
);
uses("a secret", { group: "", resource: "secrets" }, {}, { "count/secrets": "1", secrets: "1" });
uses(
  "a pod",
  PODS,
  { spec: containers([{ cpu: "100m", "gpu.io/x": "1" }, { memory: "1Gi" }], [{ cpu: "1" }]) },
  {
    "count/pods": "1",
    pods: "1",
    cpu: "1100m",
    "requests.cpu": "1100m",
    "requests.gpu.io/x": "1",
    "limits.memory": "1Gi",
  },
);
uses(
  "a terminal pod",
  PODS,
  { spec: containers([{ cpu: "1" }]), status: { phase: "Failed" } },
  { "count/pods": "1" },
);
uses(
  "a load balancer",
  SERVICES,
  { spec: { type: "LoadBalancer", ports: [{ port: 1 }, { port: 2 }] } },
  {
    "count/services": "1",
    services: "1",
    "services.nodeports": "2",
    "services.loadbalancers": "1",
  },
);
uses(
  "a PVC",
  { group: "", resource: "persistentvolumeclaims" },
  { spec: { storageClassName: "fast", resources: { requests: { storage: "2Gi" } } } },
  {
    "count/persistentvolumeclaims": "1",
    persistentvolumeclaims: "1",
    "requests.storage": "2Gi",
    "fast.storageclass.storage.k8s.io/persistentvolumeclaims": "1",
    "fast.storageclass.storage.k8s.io/requests.storage": "2Gi",
  },
);

function inScope(expected: boolean, scope: object, spec: object): void {
  test(`${JSON.stringify(scope)} ${expected ? "matches" : "does not match"} ${JSON.stringify(spec)}`, () => {
    const quota = { metadata: {}, spec: scope, status: { hard: { pods: "1" } } } as ResourceQuota;
    assert.equal(
      quotaResources(quota, PODS, { metadata: {}, spec: { containers: [], ...spec } } as never) !==
        undefined,
      expected,
    );
  });
}

const byClass = (operator: string, ...values: string[]) => ({
  scopeSelector: {
    matchExpressions: [
      { scopeName: "PriorityClass", operator, ...(values.length > 0 ? { values } : {}) },
    ],
  },
});
inScope(true, {}, {});
inScope(true, { scopes: ["Terminating"] }, { activeDeadlineSeconds: 5 });
inScope(false, { scopes: ["NotTerminating"] }, { activeDeadlineSeconds: 5 });
inScope(true, { scopes: ["BestEffort", "NotTerminating"] }, {});
inScope(false, { scopes: ["BestEffort"] }, containers([{ cpu: "1" }]));
inScope(true, byClass("In", "high", "low"), { priorityClassName: "low" });
inScope(false, byClass("NotIn", "low"), { priorityClassName: "low" });
inScope(false, byClass("Exists"), {});

test("a claim is in the scope of its requested and current classes", () => {
  const claims = { group: "", resource: "persistentvolumeclaims" };
  const claim = {
    metadata: {},
    spec: { volumeAttributesClassName: "gold" },
    status: { currentVolumeAttributesClassName: "silver" },
  };

  const matches = (operator: string, values: string[], object: object = claim) => {
    const matchExpressions = [{ scopeName: "VolumeAttributesClass", operator, values }];
    const quota = {
      metadata: {},
      spec: { scopeSelector: { matchExpressions } },
      status: { hard: { "requests.storage": "1" } },
    };
    return (
      quotaResources(quota as unknown as ResourceQuota, claims, object as KubeObject) !== undefined
    );
  };

  assert.deepEqual(
    [
      matches("In", ["gold"]),
      matches("In", ["silver"]),
      matches("In", ["bronze"]),
      matches("Exists", []),
    ],
    [true, true, false, true],
  );

  const plain = { metadata: {}, spec: {} };
  assert.deepEqual(
    [
      matches("In", ["gold"], plain),
      matches("Exists", [], plain),
      matches("DoesNotExist", [], plain),
    ],
    [false, false, true],
  );
});

test("every container needs a request or limit for each resource that a quota counts", () => {
  const pod = { metadata: {}, spec: containers([{ cpu: "1" }, {}], [{}, { cpu: "1" }]) } as Pod;
  const names = ["limits.cpu", "pods", "requests.cpu"];
  assert.equal(
    missingRequirements(names, PODS, pod as never),
    "must specify limits.cpu for: c0; requests.cpu for: c1",
  );
  const podLevel = { ...pod, spec: { ...pod.spec, resources: { limits: { cpu: "2" } } } };
  assert.equal(missingRequirements(names, PODS, podLevel as never), undefined);
});

test("a quota error names only the resources that exceed the quota", () => {
  assert.deepEqual(
    chargeQuota(
      "q",
      { pods: "2", secrets: "9" },
      { pods: "2", secrets: "1" },
      { pods: "1", secrets: "1" },
    ),
    {
      ok: false,
      message: "exceeded quota: q, requested: pods=1, used: pods=2, limited: pods=2",
    },
  );
});

test("an update is charged only for what it adds", () => {
  assert.deepEqual(usageDelta({ a: "3", b: "1", c: "1Gi" }, { a: "1", b: "1", c: "2Gi" }), {
    a: "2",
  });
});

test("usage never exceeds the hard limit, and a refund restores the old usage", () => {
  const cpuRequests = fc.array(
    fc.integer({ min: 1, max: 2_000 }).map((m) => ({ cpu: `${m}m` })),
    { maxLength: 20 },
  );
  fc.assert(
    fc.property(cpuRequests, (deltas) => {
      let used: Record<string, string> = { cpu: "0" };
      const charged: Record<string, string>[] = [];
      for (const delta of deltas) {
        const result = chargeQuota("q", { cpu: "3" }, used, delta);
        if (!result.ok) continue;
        used = result.used;
        charged.push(delta);
      }
      const milli = charged.reduce((sum, { cpu }) => sum + Number.parseInt(cpu!, 10), 0);
      assert.ok(milli <= 3_000);
      for (const delta of charged) used = refundQuota(used, delta);
      assert.deepEqual(used, { cpu: "0" });
    }),
  );
});

test("devices requested as an extended resource are counted once, and a forged second claim is counted in full", () => {
  const GPU = "example.com/gpu";
  const pod = { metadata: { name: "p", uid: "1" }, spec: containers([{ [GPU]: "2" }]) } as Pod;

  const createClaim = (name: string) => ({
    metadata: {
      name,
      annotations: { "resource.kubernetes.io/extended-resource-claim": "true" },
      ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "p", uid: "1", controller: true }],
    },
    spec: { devices: { requests: [{ name: "r", exactly: gpus(2) }] } },
  });
  const claims = [createClaim("a"), createClaim("b")];
  const devices = {
    deviceClass: () => ({ metadata: {}, spec: { extendedResourceName: GPU } }),
    pod: () => pod,
    claims: () => claims,
  };

  const used = claims.map(
    (claim) =>
      quotaUsage({ group: "resource.k8s.io", resource: "resourceclaims" }, claim, 0, devices)[
        `requests.${GPU}`
      ],
  );
  assert.deepEqual(
    [quotaUsage(PODS, pod, 0, devices)[`requests.${GPU}`], ...used],
    ["2", undefined, "2"],
  );
});

test("a pod that is being resized uses the maximum of its desired, allocated and actual resources", () => {
  const cpu = (request: string, limit: string) => ({
    requests: { cpu: request },
    limits: { cpu: limit },
  });
  const statuses = [{ name: "c", allocatedResources: { cpu: "3" }, resources: cpu("2", "4") }];
  const main = (resources: object) => ({ containers: [{ name: "c", resources }] });
  const init = (more: object) => ({
    containers: [],
    initContainers: [{ name: "c", resources: cpu("1", "1"), ...more }],
  });
  const used = (spec: object, status: object) => {
    const usage = quotaUsage(PODS, { metadata: {}, spec, status }, 0, NO_DEVICES);
    return [usage["requests.cpu"], usage["limits.cpu"]];
  };

  assert.deepEqual(used(main(cpu("1", "1")), { containerStatuses: statuses }), ["3", "4"]);
  assert.deepEqual(used(main(cpu("5", "6")), { containerStatuses: statuses }), ["5", "6"]);

  const conditions = [{ type: "PodResizePending", status: "True", reason: "Infeasible" }];
  assert.deepEqual(used(main(cpu("5", "6")), { containerStatuses: statuses, conditions }), [
    "3",
    "4",
  ]);
  assert.deepEqual(used(main(cpu("5", "6")), { containerStatuses: [{ name: "c" }], conditions }), [
    "5",
    "6",
  ]);

  assert.deepEqual(used(init({ restartPolicy: "Always" }), { initContainerStatuses: statuses }), [
    "3",
    "4",
  ]);
  assert.deepEqual(used(init({}), { initContainerStatuses: statuses }), ["1", "1"]);
  assert.deepEqual(used({ ...main({}), resources: cpu("1", "1") }, { resources: cpu("2", "4") }), [
    "1",
    "1",
  ]);
});
