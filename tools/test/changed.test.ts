import assert from "node:assert/strict";
import { test } from "node:test";
import { findAffectedTests } from "./changed.ts";

const DRILLS = "tests/e2e/drills/smoke.test.ts";
const CLUSTERS = "packages/cluster-spec/src/examples.test.ts";
const findAffected = (...path: string[]) => findAffectedTests([DRILLS, CLUSTERS], [path.join("/")]);

test("a data file affects the tests that read its directory, even through a helper", () => {
  assert.deepEqual(findAffected("learn", "drills", "causes", "storage", "new.yaml"), [DRILLS]);
  assert.deepEqual(findAffected("examples", "clusters", "new.yaml"), [CLUSTERS]);
});

test("the lock file affects all tests", () => {
  assert.deepEqual(findAffected("package-lock.json"), [DRILLS, CLUSTERS]);
});
