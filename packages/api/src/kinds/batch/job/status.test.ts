import assert from "node:assert/strict";
import { test } from "node:test";
import { beforeCreate, beforeUpdate } from "../../../lifecycle.ts";
import { collectCauses, context, getDefinition, make, type Tree } from "../../testing/causes.ts";

const TRUE = (...types: string[]) => types.map((type) => ({ type, status: "True" }));
const DONE = {
  startTime: "2026-01-01T00:00:00Z",
  completionTime: "2026-01-01T00:01:00Z",
  succeeded: 1,
};
const COMPLETE = { ...DONE, conditions: TRUE("SuccessCriteriaMet", "Complete") };
const INDEXED = { completionMode: "Indexed", completions: 5, parallelism: 1 };
const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };

/** Returns the validation errors for a Job status transition. */
function causes(before: Tree, after: Tree, spec: Tree = {}): string[] {
  const def = getDefinition("Job");
  const job = make("Job", { spec: { template, ...spec } });
  beforeCreate(def, job, context);
  return collectCauses(() =>
    beforeUpdate(
      def,
      "status",
      { ...structuredClone(job), status: after },
      { ...job, status: before },
      context,
    ),
  );
}

test("a status as the job controller writes it is accepted", () => {
  assert.deepEqual(causes({}, { startTime: DONE.startTime, active: 1, ready: 1 }), []);
  assert.deepEqual(causes({ startTime: DONE.startTime, active: 1 }, COMPLETE), []);
  const { startTime } = DONE;
  assert.deepEqual(
    causes(
      { startTime, active: 1 },
      { startTime, failed: 1, conditions: TRUE("FailureTarget", "Failed") },
    ),
    [],
  );
  assert.deepEqual(causes({}, { completedIndexes: "0-2,4" }, INDEXED), []);
});

test("a finished job must have a consistent status, and stays finished", () => {
  for (const [before, after, problem] of [
    [
      COMPLETE,
      { ...COMPLETE, succeeded: 0 },
      "status.succeeded: Invalid value: 0: cannot decrease the succeeded counter",
    ],
    [
      {},
      { ...COMPLETE, active: 1 },
      "status.active: Invalid value: 1: active>0 is invalid for finished job",
    ],
    [
      {},
      { ...COMPLETE, startTime: undefined },
      "status.startTime: Required value: startTime is required for finished job",
    ],
    [
      {},
      { ...COMPLETE, completionTime: undefined },
      "status.completionTime: Required value: completionTime is required for Complete jobs",
    ],
    [
      COMPLETE,
      { ...DONE, conditions: TRUE("SuccessCriteriaMet"), completionTime: undefined },
      "status.conditions: Invalid value: cannot disable the terminal Complete=True condition",
    ],
    [
      {},
      { ...DONE, conditions: TRUE("Complete") },
      "status.conditions: Invalid value: cannot set Complete=True condition without the SuccessCriteriaMet=true condition",
    ],
  ] as [Tree, Tree, string][]) {
    assert.deepEqual(causes(before, JSON.parse(JSON.stringify(after))), [problem]);
  }
});

test("an index is either completed or failed", () => {
  const spec = { ...INDEXED, backoffLimitPerIndex: 1 };
  assert.deepEqual(causes({}, { completedIndexes: "0-2,4", failedIndexes: "3" }, spec), []);
  assert.deepEqual(causes({}, { completedIndexes: "0-2,4", failedIndexes: "1,3" }, spec), [
    'status.failedIndexes: Invalid value: "1,3": failedIndexes and completedIndexes overlap at index: 1',
  ]);
  assert.deepEqual(causes({}, { completedIndexes: "7" }, spec), [
    'status.completedIndexes: Invalid value: "7": error parsing completedIndexes: too large index: "7"',
  ]);
  // Existing errors aren't reported again.
  assert.deepEqual(
    causes({ completedIndexes: "7" }, { completedIndexes: "7", active: 1 }, spec),
    [],
  );
});
