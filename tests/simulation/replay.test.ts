import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateCluster } from "./simulate.ts";

test("the same seed produces the same run, line by line", async () => {
  const traceOf = async () => {
    const trace: string[] = [];
    const { fingerprint } = await simulateCluster({ seed: 8, print: (line) => trace.push(line) });
    return { trace, fingerprint };
  };
  const once = await traceOf();
  assert.deepEqual(await traceOf(), once);
  assert.ok(once.trace.length > 100, `${once.trace.length} lines`);
});
