import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateEtcd } from "./simulate.ts";

async function recordTrace(seed: number): Promise<string[]> {
  const trace: string[] = [];
  await simulateEtcd({ seed, print: (line) => trace.push(line) });
  return trace;
}

test("the same seed produces the same run, line by line", async () => {
  const once = await recordTrace(7);
  assert.deepEqual(await recordTrace(7), once);
  assert.ok(once.length > 300, `${once.length} lines`);
});

test("another seed produces another run", async () => {
  assert.notDeepEqual(await recordTrace(8), await recordTrace(9));
});

test("a failure names its seed and shows the previous events", async () => {
  for (let seed = 1; ; seed++) {
    const error = await simulateEtcd({ seed, bug: "a watch that sends an event twice" }).catch(
      (e: Error) => e,
    );
    if (!(error instanceof Error)) continue;
    assert.match(error.message, new RegExp(`^seed ${seed}: watch w\\d.* was delivered twice`));
    assert.match(error.message, /\n +\d+\.\d{3} (m\d|c\d|w\d|n\d|adm|-) /);
    return;
  }
});
