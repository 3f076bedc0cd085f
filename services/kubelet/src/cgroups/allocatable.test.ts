import assert from "node:assert/strict";
import { test } from "node:test";
import { evaluateThresholds, NO_PRESSURE } from "../eviction/pressure.ts";
import { parseThresholds } from "../eviction/thresholds.ts";
import { describePodsCgroup } from "./allocatable.ts";

const MI = 2 ** 20;

test("all pods together may use the node's memory less the reservations", () => {
  const config = {
    cgroupRoot: "/node",
    enforcesAllocatable: true,
    systemReserved: { memory: "200Mi" },
    kubeReserved: { memory: "100Mi" },
  };
  assert.deepEqual(describePodsCgroup(config, 1000 * MI), {
    path: "/node/kubepods",
    memoryBytes: 700 * MI,
  });
  assert.equal(describePodsCgroup({ ...config, cgroupRoot: "" }, 1000 * MI), undefined);
  assert.equal(describePodsCgroup({ ...config, enforcesAllocatable: false }, 1000 * MI), undefined);
});

test("a node with free memory is under pressure if its pods have used up theirs", () => {
  const observations = new Map([
    ["memory.available", { available: 5000 * MI, capacity: 8000 * MI }],
    ["allocatableMemory.available", { available: 90 * MI, capacity: 700 * MI }],
  ] as const);
  const listPressures = (enforcesAllocatable: boolean) => {
    const flags = {
      hard: ["memory.available<100Mi"],
      soft: [],
      softGracePeriod: {},
      minimumReclaim: {},
    };
    const thresholds = parseThresholds({ ...flags, enforcesAllocatable });
    return evaluateThresholds(NO_PRESSURE, thresholds, observations, 0, 0).pressures;
  };
  assert.deepEqual([listPressures(true), listPressures(false)], [["MemoryPressure"], []]);
});
