import assert from "node:assert/strict";
import { test } from "node:test";
import { parseOutcome } from "./outcome.ts";

test("parseOutcome parses the verdict and the report from an experiment's output", () => {
  const started =
    "etcd-leader: The etcd leader is killed.\nRun 1 of 3, seed 5\n     4.367 s  killed etcd-cp3 (pid 23801), the leader\n";
  assert.deepEqual(parseOutcome(started), { name: "etcd-leader" });
  assert.deepEqual(
    parseOutcome(
      `${started}PASSED\n  etcd: linearizable\nReport: /home/me/.flotilla/.reports/etcd-leader-1.html\n`,
    ),
    {
      name: "etcd-leader",
      verdict: "passed",
      report: "etcd-leader-1.html",
    },
  );
});
