import assert from "node:assert/strict";
import { test } from "node:test";
import type { DeviceClass, Node, ResourceClaim, ResourceSlice } from "@flotilla/api";
import { allocate, type DeviceSnapshot } from "./allocate.ts";
import { collectPools } from "./pools.ts";
import { type Allocation, DeviceUsage } from "./usage.ts";

const DRIVER = "gpu.example.com";
const gpu = (name: string, model: string, memory: string, more: object = {}) => ({
  name,
  attributes: {
    model: { string: model },
    "bus.example.com/root": { string: name < "gpu-2" ? "left" : "right" },
    driver: { version: "1.2.3" },
  },
  capacity: { memory: { value: memory } },
  ...more,
});
const slice = (devices: object[], spec: object = {}, name = "s"): ResourceSlice =>
  ({
    metadata: { name },
    spec: {
      driver: DRIVER,
      pool: { name: "n1", generation: 1, resourceSliceCount: 1 },
      nodeName: "n1",
      devices,
      ...spec,
    },
  }) as ResourceSlice;
const FOUR = [
  gpu("gpu-0", "a", "40Gi"),
  gpu("gpu-1", "b", "80Gi"),
  gpu("gpu-2", "a", "40Gi"),
  gpu("gpu-3", "b", "80Gi"),
];

const claim = (requests: object[], more: object = {}): ResourceClaim =>
  ({ metadata: { namespace: "d", name: "c" }, spec: { devices: { requests, ...more } } }) as never;
const exactly = (name: string, more: object = {}) => ({
  name,
  exactly: { deviceClassName: "gpu", allocationMode: "ExactCount", count: 1, ...more },
});
const cel = (expression: string) => ({ selectors: [{ cel: { expression } }] });
const CLASSES: Record<string, object> = {
  gpu: cel(`device.driver == "${DRIVER}"`),
  big: {
    ...cel(`device.capacity["${DRIVER}"].memory.compareTo(quantity("60Gi")) > 0`),
    config: [{ opaque: { driver: DRIVER, parameters: { big: true } } }],
  },
};

const node = (name = "n1"): Node => ({ metadata: { name, labels: { zone: "z1" } } }) as Node;

/**
 * Allocates the claims one after another, as for different pods. Returns the names of their
 * devices, or the error.
 */
function devicesFor(slices: ResourceSlice[], claims: ResourceClaim[], on = node()): string[] {
  const allocations: Allocation[] = [];
  return claims.map((one) => {
    const pools = collectPools(slices);
    const snapshot: DeviceSnapshot = {
      pools,
      usage: new DeviceUsage(pools, allocations),
      deviceClass: (name) =>
        CLASSES[name] && ({ metadata: { name }, spec: CLASSES[name] } as DeviceClass),
      newShareId: () => "share",
    };
    try {
      const [found] = allocate([one], on, snapshot) ?? [];
      if (!found) return "none";
      allocations.push(found);
      return found.devices!.results!.map(({ request, device }) => `${request}=${device}`).join(" ");
    } catch (error) {
      return (error as Error).message;
    }
  });
}

test("each device belongs to one claim, until none is left", () => {
  const two = claim([exactly("x", { count: 2 })]);
  assert.deepEqual(
    devicesFor([slice(FOUR)], [two, claim([exactly("y")]), two, claim([exactly("z")])]),
    ["x=gpu-0 x=gpu-1", "y=gpu-2", "none", "z=gpu-3"],
  );
  assert.deepEqual(
    devicesFor([slice(FOUR)], [two], node("n2")),
    ["none"],
    "they are on another node",
  );
});

test("selectors read attributes, versions and capacities", () => {
  const by = (expression: string) => claim([exactly("x", cel(expression))]);
  assert.deepEqual(
    devicesFor(
      [slice(FOUR)],
      [
        by(`device.attributes["${DRIVER}"].model == "b"`),
        by(
          `device.attributes["bus.example.com"].root == "right" && device.attributes["${DRIVER}"].driver.isGreaterThan(semver("1.2.0"))`,
        ),
        by(`"model" in device.attributes["unknown.example.com"]`),
        by(`device.attributes["${DRIVER}"].color == "red"`),
      ],
    ),
    ["x=gpu-1", "x=gpu-2", "none", "claim d/c: selector #0: CEL runtime error: no such key: color"],
  );
});

test("the search backtracks if the remaining requests can't be satisfied", () => {
  const sameModel = { constraints: [{ matchAttribute: `${DRIVER}/model` }] };
  const left = cel(`device.attributes["bus.example.com"].root == "left"`);
  const only = cel(`device.attributes["${DRIVER}"].model == "b"`);
  // The first free device, gpu-0, has the model a, but the second request needs a b.
  assert.deepEqual(
    devicesFor([slice(FOUR)], [claim([exactly("x", left), exactly("y", only)], sameModel)]),
    ["x=gpu-1 y=gpu-3"],
  );
  const distinct = {
    constraints: [{ requests: ["x"], distinctAttribute: "bus.example.com/root" }],
  };
  assert.deepEqual(
    devicesFor(
      [slice(FOUR)],
      [
        claim([exactly("x", { count: 2 })], distinct),
        claim([exactly("x", { count: 3 })], distinct),
      ],
    ),
    ["x=gpu-0 x=gpu-2", "none"],
  );
});

test("a constraint doesn't concern requests whose names only begin like those that it names", () => {
  const distinct = {
    constraints: [{ requests: ["x"], distinctAttribute: "bus.example.com/root" }],
  };
  assert.deepEqual(devicesFor([slice(FOUR)], [claim([exactly("x"), exactly("x1")], distinct)]), [
    "x=gpu-0 x1=gpu-1",
  ]);
});

test("the search gives up quickly on contradictory constraints over many devices", () => {
  const many = Array.from({ length: 100 }, (_, i) => gpu(`gpu-${i}`, String(i), "1Gi"));
  const impossible = claim([exactly("x", { count: 8 })], {
    constraints: [{ matchAttribute: `${DRIVER}/model` }],
  });
  assert.deepEqual(devicesFor([slice(many)], [impossible]), ["none"]);
});

test("firstAvailable takes the first available alternative, and reports which one", () => {
  const sub = (name: string, deviceClassName: string, count: number) => ({
    name,
    deviceClassName,
    allocationMode: "ExactCount",
    count,
  });
  const preferred = claim([
    { name: "x", firstAvailable: [sub("big", "big", 2), sub("any", "gpu", 1)] },
  ]);
  assert.deepEqual(devicesFor([slice(FOUR)], [preferred, preferred]), [
    "x/big=gpu-1 x/big=gpu-3",
    "x/any=gpu-0",
  ]);
});

test("All takes every matching device or none, and waits for pools that are being written", () => {
  const all = claim([
    exactly("x", { allocationMode: "All", ...cel(`device.attributes["${DRIVER}"].model == "a"`) }),
  ]);
  assert.deepEqual(devicesFor([slice(FOUR)], [all, all]), ["x=gpu-0 x=gpu-2", "none"]);
  const half = slice(FOUR, { pool: { name: "n1", generation: 2, resourceSliceCount: 2 } }, "t");
  assert.match(
    devicesFor([slice([]), half], [all])[0]!,
    /asks for all devices, but resource pool gpu.example.com\/n1 is currently being updated/,
  );
});

test("admin access gets devices that are in use, and taints repel claims that don't tolerate them", () => {
  const taints = [{ key: "broken", effect: "NoSchedule" }];
  const one = slice([gpu("gpu-0", "a", "1Gi", { taints })]);
  const tolerant = exactly("x", { tolerations: [{ key: "broken", operator: "Exists" }] });
  const admin = exactly("x", { adminAccess: true, tolerations: [{ operator: "Exists" }] });
  assert.deepEqual(
    devicesFor(
      [one],
      [claim([exactly("x")]), claim([tolerant]), claim([tolerant]), claim([admin])],
    ),
    ["none", "x=gpu-0", "none", "x=gpu-0"],
  );
});

test("partitions share the memory of their device", () => {
  const part = (name: string, value: string) =>
    gpu(name, "a", value, {
      consumesCounters: [{ counterSet: "card", counters: { memory: { value } } }],
    });
  const spec = { sharedCounters: [{ name: "card", counters: { memory: { value: "40Gi" } } }] };
  const card = slice([part("whole", "40Gi"), part("half-0", "20Gi"), part("half-1", "20Gi")], spec);
  const named = (name: string) =>
    claim([
      exactly("x", cel(`device.capacity["${DRIVER}"].memory.compareTo(quantity("${name}")) == 0`)),
    ]);
  assert.deepEqual(
    devicesFor([card], [named("20Gi"), named("40Gi"), named("20Gi"), named("20Gi")]),
    ["x=half-0", "none", "x=half-1", "none"],
  );
});

test("several claims share the capacity of a device that allows it, in steps", () => {
  const capacity = {
    bandwidth: {
      value: "10",
      requestPolicy: { default: "1", validRange: { min: "1", step: "2" } },
    },
  };
  const nic = slice([{ name: "nic", allowMultipleAllocations: true, capacity }]);
  const wanting = (bandwidth: string) =>
    claim([exactly("x", { capacity: { requests: { bandwidth } } })]);
  // 4 is rounded up to 5, so 3 + 5 + 1 are taken before 3 more don't fit.
  assert.deepEqual(
    devicesFor(
      [nic],
      [wanting("3"), wanting("4"), claim([exactly("x")]), wanting("3"), wanting("11")],
    ),
    ["x=nic", "x=nic", "x=nic", "none", "none"],
  );
});

test("the allocation has the node selector for the devices, and the configuration for their drivers", () => {
  const snapshot = (slices: ResourceSlice[]): DeviceSnapshot => {
    const pools = collectPools(slices);
    const deviceClass = (name: string) =>
      ({ metadata: { name }, spec: CLASSES[name] }) as DeviceClass;
    return { pools, usage: new DeviceUsage(pools, []), deviceClass, newShareId: () => "" };
  };
  const own = { opaque: { driver: DRIVER, parameters: { mode: "x" } } };
  const preferred = claim([exactly("x", { deviceClassName: "big" })], {
    config: [own, { requests: ["other"], ...own }],
  });

  const [local] = allocate([preferred], node(), snapshot([slice(FOUR)]))!;
  assert.deepEqual(local!.nodeSelector, {
    nodeSelectorTerms: [
      { matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] },
    ],
  });
  assert.deepEqual(local!.devices!.config, [
    { source: "FromClass", requests: ["x"], ...(CLASSES["big"] as { config: object[] }).config[0] },
    { source: "FromClaim", ...own },
  ]);

  const [shared] = allocate(
    [preferred],
    node("n2"),
    snapshot([slice(FOUR, { nodeName: undefined, allNodes: true })]),
  )!;
  assert.equal(shared!.nodeSelector, undefined);
});

test("a pool offers no devices while it is incomplete or invalid", () => {
  const spec = { pool: { name: "n1", generation: 1, resourceSliceCount: 2 } };
  const half = slice([{ name: "a" }], spec);
  const withSibling = (other: object) =>
    devicesFor([half, slice([other], spec, "t")], [claim([exactly("x")])]);
  assert.deepEqual(devicesFor([half], [claim([exactly("x")])]), ["none"]);
  assert.deepEqual(withSibling({ name: "b" }), ["x=a"]);
  assert.deepEqual(withSibling({ name: "a" }), ["none"]);
  assert.deepEqual(
    withSibling({
      name: "b",
      consumesCounters: [{ counterSet: "lost", counters: { memory: { value: "1" } } }],
    }),
    ["none"],
  );
});

test("a selector that fails for a device only matters if the search gets as far as that device", () => {
  const preferred = claim([exactly("x", cel(`device.attributes["${DRIVER}"].model == "a"`))]);
  assert.deepEqual(devicesFor([slice([FOUR[0]!, { name: "bare" }])], [preferred, preferred]), [
    "x=gpu-0",
    "claim d/c: selector #0: CEL runtime error: no such key: model",
  ]);
});

test("All leaves out devices that are too small, but not those with taints", () => {
  const all = (more: object = {}) => claim([exactly("x", { allocationMode: "All", ...more })]);
  assert.deepEqual(
    devicesFor([slice(FOUR)], [all({ capacity: { requests: { memory: "50Gi" } } })]),
    ["x=gpu-1 x=gpu-3"],
  );
  assert.deepEqual(
    devicesFor(
      [slice([...FOUR, { name: "ill", taints: [{ key: "k", effect: "NoSchedule" }] }])],
      [all()],
    ),
    ["none"],
  );
});

test("a partition that several claims share uses its counters once", () => {
  const counters = { memory: { value: "8" } };
  const consumesCounters = [{ counterSet: "card", counters }];
  const capacity = { size: { value: "2" } };
  const devices = ["a", "b"].map((name) => ({
    name,
    allowMultipleAllocations: true,
    capacity,
    consumesCounters,
  }));
  const half = claim([exactly("x", { capacity: { requests: { size: "1" } } })]);
  assert.deepEqual(
    devicesFor(
      [slice(devices, { sharedCounters: [{ name: "card", counters }] })],
      [half, half, half],
    ),
    ["x=a", "x=a", "none"],
  );
});
