import assert from "node:assert/strict";
import { test } from "node:test";
import { outcomeOf } from "./outcome.ts";

test("outcomeOf parses the verdict and the report from an experiment's output", () => {
  const started = "etcd-leader: The etcd leader is killed.\nRun 1 of 3, seed 5\n     4.367 s  killed etcd-cp3 (pid 23801), the leader\n";
  assert.deepEqual(outcomeOf(started), { name: "etcd-leader" });
  assert.deepEqual(outcomeOf(`${started}PASSED\n  etcd: linearizable\nReport: /home/me/.flotilla/.reports/etcd-leader-1.html\n`), {
    name: "etcd-leader",
    verdict: "passed",
    report: "etcd-leader-1.html",
  });
});
