import assert from "node:assert/strict";
import { test } from "node:test";
import type { VirtualMachine } from "./hypervisor.ts";
import { adopt, emptiestZone } from "./zones.ts";

const ZONES = ["a", "b", "c"].map((id) => ({ id, region: "r" }));
const vm = (name: string, zone?: string): VirtualMachine => ({
  name,
  isOn: true,
  addresses: [],
  isControlPlane: name.startsWith("cp"),
  labels: zone ? { "topology.kubernetes.io/zone": zone } : {},
});
const counter = () => {
  let n = 0;
  return () => `i-${++n}`;
};

test("control plane nodes and workers are each spread over the zones", () => {
  const next = adopt(
    {},
    ["cp1", "cp2", "cp3", "w1", "w2", "w3", "w4"].map((name) => vm(name)),
    ZONES,
    counter(),
  )!;
  assert.deepEqual(
    Object.entries(next).map(([name, { zone }]) => `${name} ${zone}`),
    ["cp1 a", "cp2 b", "cp3 c", "w1 a", "w2 b", "w3 c", "w4 a"],
  );
});

test("a node's zone label overrides the spreading", () => {
  const next = adopt({}, [vm("w1", "c"), vm("w2", "c"), vm("w3")], ZONES, counter())!;
  assert.deepEqual([next["w1"]!.zone, next["w2"]!.zone, next["w3"]!.zone], ["c", "c", "a"]);
});

test("a recreated node is a new instance", () => {
  const newId = counter();
  const first = adopt({}, [vm("w1"), vm("w2")], ZONES, newId)!;
  assert.equal(adopt(first, [vm("w1"), vm("w2")], ZONES, newId), undefined);
  const without = adopt(first, [vm("w1")], ZONES, newId)!;
  const again = adopt(without, [vm("w1"), vm("w2")], ZONES, newId)!;
  assert.equal(again["w1"]!.id, first["w1"]!.id);
  assert.notEqual(again["w2"]!.id, first["w2"]!.id);
});

test("a tie between the least populated zones goes to the first", () => {
  assert.equal(emptiestZone(ZONES, [{ zone: "a" }, { zone: "b" }]), "c");
  assert.equal(emptiestZone(ZONES, []), "a");
});
