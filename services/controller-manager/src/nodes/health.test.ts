import assert from "node:assert/strict";
import { test } from "node:test";
import type { Node } from "@flotilla/api";
import { rfc3339Micro } from "@flotilla/base";
import { evaluateNodeHealth, type HealthPlan } from "./health.ts";

const GRACE = { monitorMs: 50_000, startupMs: 60_000 };
const NODE: Node = {
  metadata: { name: "worker1" },
  status: { conditions: [{ type: "Ready", status: "True" }] },
};

test("a node whose clock is set back by more than the grace period seems silent", () => {
  const getReadiness = (skewMs: number) => {
    let plan: HealthPlan | undefined;
    for (let monotonicMs = 0; monotonicMs <= 60_000; monotonicMs += 10_000) {
      const nowMs = 1_700_000_000_000 + monotonicMs;
      const renewTime = rfc3339Micro(plan ? nowMs + skewMs : nowMs);
      const lease = { metadata: NODE.metadata, spec: { renewTime } };
      plan = evaluateNodeHealth(NODE, lease, plan?.heartbeat, GRACE, { nowMs, monotonicMs });
    }
    return plan?.readiness;
  };
  assert.deepEqual([-120_000, -20_000, 120_000].map(getReadiness), ["Unknown", "True", "True"]);
});
