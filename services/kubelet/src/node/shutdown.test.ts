import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "../pods/pod.ts";
import { getStep, shutdownSteps } from "./shutdown.ts";

const ofPriority = (priority: number) => ({ spec: { priority } }) as Pod;

test("the end of the grace period is reserved for critical pods", () => {
  const steps = shutdownSteps(30_000, 10_000, {});
  assert.deepEqual(
    [-5, 0, 1_000_000, 2_000_001_000].map(
      (priority) => getStep(ofPriority(priority), steps).periodSeconds,
    ),
    [20, 20, 20, 10],
  );
});

test("a pod belongs to the step with the highest priority that doesn't exceed the pod's priority", () => {
  const steps = shutdownSteps(0, 0, { "100000": "10", "0": "180", "10000": "120" });
  assert.deepEqual(
    [-1, 9_999, 10_000, 100_001].map(
      (priority) => getStep(ofPriority(priority), steps).periodSeconds,
    ),
    [180, 180, 120, 10],
  );
});

test("contradictory settings are rejected", () => {
  assert.throws(() => shutdownSteps(10_000, 20_000, {}), /must be <= shutdownGracePeriod/);
  assert.throws(() => shutdownSteps(10_000, 0, { "0": "1" }), /cannot specify both/);
  assert.throws(() => shutdownSteps(500, 0, {}), />= 1 sec/);
  assert.deepEqual(shutdownSteps(0, 0, {}), []);
});
