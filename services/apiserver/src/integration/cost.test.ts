import assert from "node:assert/strict";
import { test } from "node:test";
import { runSearch } from "./cost/run.ts";

/** Four times what the most expensive input needs on an overloaded machine. Milder superlinear costs show only in the longer search. */
const CPU_MS_MAX = 8_000;

test("no known attack and no random input costs much more than its size", async () => {
  const findings = await runSearch({ firstSeed: 1, count: 30, sizes_bytes: [8 * 1024, 80 * 1024] });
  assert.ok(findings.filter(({ code }) => code === 200).length > 10, "inputs get as far as being stored");
  assert.deepEqual(
    findings.filter(({ cpu_ms, bug }) => cpu_ms > CPU_MS_MAX || bug !== undefined),
    [],
  );
});
