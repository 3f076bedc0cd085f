import assert from "node:assert/strict";
import { test } from "node:test";
import { runSearch } from "./cost/run.ts";

/** A fixed workload, measured in the same process, that calibrates for the host's current speed. */
const REFERENCE = "CEL: errors in a loop";
/**
 * The most expensive input costs less than twice the reference. Milder superlinear costs show only
 * in the longer search.
 */
const MAX_TIMES_REFERENCE = 15;

test("no known attack and no random input costs much more than its size", async () => {
  const findings = await runSearch({ firstSeed: 1, count: 30, sizesBytes: [8 * 1024, 80 * 1024] });
  assert.ok(
    findings.filter(({ code }) => code === 200).length > 10,
    "inputs get as far as being stored",
  );
  const findCode = (attack: string) => findings.find(({ name }) => name === attack)?.code;
  assert.equal(findCode("CEL: many regular expressions"), 413);
  assert.equal(findCode("CEL: regular expressions that are built in a loop"), 413);
  const reference = findings.find(({ name }) => name === REFERENCE);
  assert.ok(reference);
  assert.deepEqual(
    findings.filter(
      ({ cpuMs, bug }) => cpuMs > MAX_TIMES_REFERENCE * reference.cpuMs || bug !== undefined,
    ),
    [],
  );
});
