import assert from "node:assert/strict";
import { test } from "node:test";
import { cloneJson } from "../../json-equal.ts";
import { beforeCreate, beforeUpdate } from "../../lifecycle.ts";
import {
  collectCauses,
  context,
  createCauses,
  getDefinition,
  make,
  rejects,
  type Tree,
} from "../testing/causes.ts";

const slice = (device: Tree, more: Tree = {}): Tree => ({
  spec: {
    driver: "gpu.example.com",
    pool: { name: "p", generation: 1, resourceSliceCount: 1 },
    nodeName: "n1",
    devices: [{ name: "d0", ...device }],
    ...more,
  },
});
const claim = (request: Tree): Tree => ({
  spec: {
    devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu", ...request } }] },
  },
});

const C_IDENTIFIER =
  "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')";

rejects("ResourceSlice", [
  [
    slice({ attributes: { model: { string: "x", int: 1 } } }, { nodeName: undefined }),
    [
      "spec: Required value: exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required",
      'spec.devices[0].attributes[model]: Invalid value: {"IntValue":1,"BoolValue":null,"StringValue":"x","VersionValue":null,"IntValues":null,"BoolValues":null,"StringValues":null,"VersionValues":null}: exactly one value must be specified',
    ],
  ],
  [
    slice({ taints: [{ key: "broken", value: "a b", effect: "Run" }, { key: "broken" }] }),
    [
      `spec.devices[0].taints[0].value: Invalid value: "a b": a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')`,
      'spec.devices[0].taints[0].effect: Unsupported value: "Run": supported values: "NoExecute", "NoSchedule", "None"',
      "spec.devices[0].taints[1].effect: Required value",
    ],
  ],
  [
    slice({
      capacity: { memory: { value: "8Gi", requestPolicy: { default: "1Gi" } } },
      allNodes: true,
    }),
    [
      "spec.devices[0].capacity[memory].requestPolicy: Forbidden: allowMultipleAllocations must be true",
      "spec.devices[0]: Invalid value: null: `nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in the ResourceSlice spec",
    ],
  ],
  [
    slice({
      allowMultipleAllocations: true,
      capacity: {
        memory: { value: "8Gi", requestPolicy: { default: "3Gi", validValues: ["1Gi", "16Gi"] } },
        bandwidth: {
          value: "10",
          requestPolicy: { default: "2", validRange: { min: "1", max: "9", step: "2" } },
        },
      },
    }),
    [
      'spec.devices[0].capacity[memory].requestPolicy.validValues[1]: Invalid value: "16Gi": option is larger than capacity value: 8Gi',
      'spec.devices[0].capacity[memory].requestPolicy.validValues: Invalid value: "3Gi": default value is not valid according to the requestPolicy',
      'spec.devices[0].capacity[bandwidth].requestPolicy.validRange.step: Invalid value: "2": value is not a multiple of a given step (2) from (1)',
    ],
  ],
  [
    slice(
      { consumesCounters: [{ counterSet: "memory", counters: {} }], bindingConditions: ["ready"] },
      { sharedCounters: [] },
    ),
    [
      'spec: Invalid value: "": only one of `sharedCounters` or `devices` is allowed',
      "spec.devices[0].consumesCounters[0].counters: Required value",
      "spec.devices[0].bindingFailureConditions: Invalid value: null: bindingFailureConditions are required to use bindingConditions",
    ],
  ],
]);

rejects("ResourceSlice", [
  [
    slice(
      { name: "d", capacity: { "a b": { value: "1" } } },
      { allNodes: true, perDeviceNodeSelection: false },
    ),
    [
      "spec.perDeviceNodeSelection: Invalid value: false: must be either unset or set to true",
      'spec: Invalid value: "{`nodeName`, `allNodes`}": exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required, but multiple fields are set',
      `spec.devices[0].capacity: Invalid value: "a b": ${C_IDENTIFIER}`,
    ],
  ],
]);

rejects("ResourceClaim", [
  [
    {
      spec: {
        devices: {
          requests: [{ name: "a", exactly: { deviceClassName: "gpu", count: -1 } }, { name: "a" }],
        },
      },
    },
    [
      "spec.devices.requests[0].exactly.count: Invalid value: -1: must be greater than zero",
      "spec.devices.requests[1]: Required value: exactly one of `exactly` or `firstAvailable` is required",
      'spec.devices.requests[1]: Duplicate value: "a"',
    ],
  ],
  [
    claim({ tolerations: [{ operator: "Exists", value: "x" }, { operator: "Gt" }] }),
    [
      'spec.devices.requests[0].exactly.tolerations[0].value: Invalid value: "x": must be empty for operator `Exists`',
      'spec.devices.requests[0].exactly.tolerations[1].operator: Unsupported value: "Gt": supported values: "Equal", "Exists"',
    ],
  ],
]);

rejects("DeviceClass", [
  [
    { spec: { extendedResourceName: "kubernetes.io/gpu" } },
    [
      'spec.extendedResourceName: Invalid value: "kubernetes.io/gpu": must be a valid extended resource name',
    ],
  ],
]);

test("a taint gets the time at which it was added, and a toleration the operator Equal", () => {
  const object: any = make(
    "ResourceSlice",
    slice({ taints: [{ key: "broken", effect: "NoExecute" }] }),
  );
  beforeCreate(getDefinition("ResourceSlice"), object, { ...context, nowMs: Date.UTC(2026, 0, 1) });
  assert.equal(object.spec.devices[0].taints[0].timeAdded, "2026-01-01T00:00:00Z");
  const tolerating = claim({ tolerations: [{ key: "broken", value: "x" }] });
  assert.deepEqual(createCauses("ResourceClaim", tolerating), []);
  const request = (make("ResourceClaim", tolerating) as any).spec.devices.requests[0].exactly;
  assert.equal(request.tolerations[0].operator, "Equal");
});

test("a device's status is dropped when the device is deallocated", () => {
  const gpu = { driver: "gpu.example.com", pool: "p", device: "d0" };
  const status = {
    allocation: { devices: { results: [{ request: "gpu", ...gpu }] } },
    devices: [gpu],
  };
  const old: any = { ...make("ResourceClaim", claim({})), status };
  const write = (object: any) =>
    collectCauses(() =>
      beforeUpdate(getDefinition("ResourceClaim"), "status", object, old, context),
    );
  const released = { ...cloneJson(old), status: { devices: [gpu] } };
  assert.deepEqual([write(released), released.status], [[], {}]);
  const foreign = {
    ...cloneJson(old),
    status: { ...status, devices: [gpu, { ...gpu, device: "d1" }] },
  };
  assert.deepEqual(write(foreign), [
    'status.devices[1]: Invalid value: {"Driver":"gpu.example.com","Pool":"p","Device":"d1","ShareID":""}: must be an allocated device in the claim',
  ]);
});
