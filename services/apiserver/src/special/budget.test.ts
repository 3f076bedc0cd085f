import assert from "node:assert/strict";
import { test } from "node:test";
import { isApiError, type Pod, type PodDisruptionBudget } from "@flotilla/api";
import { computeEvictionCost } from "./budget.ts";

const NOW_MS = Date.parse("2026-01-02T03:04:05Z");
const pod = (ready: "True" | "False"): Pod =>
  ({ metadata: { name: "a" }, status: { conditions: [{ type: "Ready", status: ready }] } }) as Pod;
const budget = (status: object, spec: object = {}, generation = 1): PodDisruptionBudget =>
  ({
    metadata: { name: "b", generation },
    spec,
    status: {
      observedGeneration: 1,
      currentHealthy: 3,
      desiredHealthy: 2,
      expectedPods: 3,
      ...status,
    },
  }) as any;

test("an eviction reduces the allowed disruptions, and the last one also changes the condition", () => {
  const cost = computeEvictionCost(budget({ disruptionsAllowed: 1 }), pod("True"), NOW_MS);
  assert.ok(cost.kind === "disruption");
  assert.deepEqual(
    [cost.status.disruptionsAllowed, cost.status.disruptedPods],
    [0, { a: "2026-01-02T03:04:05Z" }],
  );
  assert.equal(cost.status.conditions![0]!.reason, "InsufficientPods");
});

test("evicting an unhealthy pod is free while enough pods are healthy, or if the policy always allows it", () => {
  assert.equal(
    computeEvictionCost(budget({ disruptionsAllowed: 0, currentHealthy: 2 }), pod("False"), NOW_MS)
      .kind,
    "free",
  );
  const always = { unhealthyPodEvictionPolicy: "AlwaysAllow" };
  assert.equal(
    computeEvictionCost(
      budget({ disruptionsAllowed: 0, currentHealthy: 0 }, always),
      pod("False"),
      NOW_MS,
    ).kind,
    "free",
  );
  assert.throws(
    () =>
      computeEvictionCost(
        budget({ disruptionsAllowed: 0, currentHealthy: 1 }),
        pod("False"),
        NOW_MS,
      ),
    /violate/,
  );
});

const failed = [
  { type: "DisruptionAllowed", status: "False", reason: "SyncFailed", message: "no owner" },
];
const REFUSALS: [name: string, PodDisruptionBudget, code: number, cause: string][] = [
  [
    "too few healthy pods",
    budget({ disruptionsAllowed: 0, currentHealthy: 2 }),
    429,
    "The disruption budget b needs 2 healthy pods and has 2 currently",
  ],
  [
    "generation not observed",
    budget({}, {}, 2),
    429,
    "The disruption budget b is still being processed by the server.",
  ],
  [
    "sync failed",
    budget({ disruptionsAllowed: 0, conditions: failed }),
    429,
    "The disruption budget b does not allow evicting pods currently because it failed sync: no owner",
  ],
  [
    "negative",
    budget({ disruptionsAllowed: -1 }),
    403,
    "The disruption budget b does not allow evicting pods currently: pdb disruptions allowed is negative",
  ],
];
for (const [name, refusing, code, message] of REFUSALS) {
  test(`rejected: ${name}`, () => {
    assert.throws(
      () => computeEvictionCost(refusing, pod("True"), NOW_MS),
      (error) => {
        assert.ok(isApiError(error));
        assert.deepEqual(
          [error.code, error.status.details?.causes],
          [code, [{ reason: "DisruptionBudget", message }]],
        );
        assert.equal(
          error.status.details?.retryAfterSeconds,
          name === "generation not observed" ? 10 : undefined,
        );
        return true;
      },
    );
  });
}
