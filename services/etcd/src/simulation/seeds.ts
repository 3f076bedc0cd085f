import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateStore } from "./in-worker.ts";

/** How many seeds one test runs. It is low, because tests have a time limit and machines may be busy. */
const TOGETHER = 5;

/**
 * Defines tests for the seeds [from, from + count), each of which simulates a whole cluster. The seeds are distributed over
 * several test files, which run in parallel.
 */
export function testSeeds(from: number, count: number): void {
  for (let first = from; first < from + count; first += TOGETHER) {
    test(`the store holds what it promises under faults: seeds ${first} to ${first + TOGETHER - 1}`, async () => {
      let answered = 0;
      for (let seed = first; seed < first + TOGETHER; seed++) answered += (await simulateStore({ seed })).answered;
      assert.ok(answered > TOGETHER * 40, `the clusters got work done: ${answered} answers`);
    });
  }
}
