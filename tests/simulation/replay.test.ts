import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateCluster } from "./simulate.ts";

test("the same seed produces the same run, line by line", async () => {
  const recordTrace = async () => {
    const trace: string[] = [];
    const { fingerprint } = await simulateCluster({ seed: 8, print: (line) => trace.push(line) });
    return { trace, fingerprint };
  };
  const once = await recordTrace();
  assert.deepEqual(await recordTrace(), once);
  assert.ok(once.trace.length > 100, `${once.trace.length} lines`);
});
