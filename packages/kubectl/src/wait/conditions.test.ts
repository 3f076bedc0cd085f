import assert from "node:assert/strict";
import { test } from "node:test";
import { parseWaitCondition } from "./conditions.ts";

const conditions = [{ type: "Ready", status: "False" }];
const pod = {
  metadata: { name: "web", generation: 2 },
  status: { phase: "Running", conditions, observedGeneration: 2 },
};

test("conditions match case-insensitively, and only for the current generation", () => {
  assert.equal(parseWaitCondition("condition=ready=false")(pod), true);
  assert.equal(parseWaitCondition("condition=Ready")(pod), false);
  assert.equal(
    parseWaitCondition("condition=Ready=false")({
      ...pod,
      status: { ...pod.status, observedGeneration: 1 },
    } as typeof pod),
    false,
  );
});

test("a JSONPath must select a single value", () => {
  assert.equal(parseWaitCondition("jsonpath={.status.phase}=Running")(pod), true);
  assert.equal(parseWaitCondition("jsonpath=.status.phase")(pod), true);
  assert.equal(
    parseWaitCondition('jsonpath={.status.conditions[?(@.type=="Ready")].status}=False')(pod),
    true,
  );
  assert.equal(parseWaitCondition("jsonpath={.status.nothing}")(pod), false);
  assert.throws(
    () => parseWaitCondition("jsonpath={.status.conditions[0]}=x")(pod),
    /nested object or list/,
  );
  assert.throws(
    () => parseWaitCondition("jsonpath={.status.phase}="),
    /has to have a value after equal sign/,
  );
  assert.throws(() => parseWaitCondition("nonsense"), {
    message: 'unrecognized condition: "nonsense"',
  });
});
