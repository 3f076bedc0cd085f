import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateEtcd } from "./in-worker.ts";

/**
 * How many seeds one test runs. It is low, because tests have a timeout and the host may be busy.
 */
const SEEDS_PER_TEST = 5;

/**
 * Defines tests for the seeds [from, from + count), each of which simulates a whole cluster. The
 * seeds are distributed over several test files, which run in parallel.
 */
export function testSeeds(from: number, count: number): void {
  for (let first = from; first < from + count; first += SEEDS_PER_TEST) {
    test(`etcd keeps its guarantees under faults: seeds ${first} to ${first + SEEDS_PER_TEST - 1}`, async () => {
      let completed = 0;
      for (let seed = first; seed < first + SEEDS_PER_TEST; seed++) {
        completed += (await simulateEtcd({ seed })).completed;
      }
      assert.ok(
        completed > SEEDS_PER_TEST * 40,
        `the clusters got work done: ${completed} responses`,
      );
    });
  }
}
