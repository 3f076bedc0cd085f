import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateCluster } from "./in-worker.ts";

/**
 * Defines a test for each of the seeds [from, from + count). The seeds are distributed over two
 * test files, which run in parallel. `npm run sim -- --cluster --seeds 200` runs more of them.
 */
export function testSeeds(from: number, count: number): void {
  for (let seed = from; seed < from + count; seed++) {
    test(`the cluster keeps its invariants under faults: seed ${seed}`, async () => {
      const { containers } = await simulateCluster({ seed });
      assert.ok(containers > 0, "the cluster got work done");
    });
  }
}
