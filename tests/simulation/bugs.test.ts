import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateCluster } from "./in-worker.ts";
import { type BugName, INJECTED_BUGS, type InjectedBug } from "./injected-bugs.ts";

const MAX_SEEDS = 20;

// Each test injects one bug that the checks must detect.
for (const [bug, { seed: first = 1, found }] of Object.entries(INJECTED_BUGS) as [
  BugName,
  InjectedBug,
][]) {
  test(`the checks find an injected bug: ${bug}`, async () => {
    for (let seed = first; seed < first + MAX_SEEDS; seed++) {
      const violation = await simulateCluster({ seed, bug }).then(
        () => undefined,
        (error: Error) => error.message.split("\n")[0]!,
      );
      if (violation) return assert.match(violation, found);
    }
    assert.fail(`${MAX_SEEDS} seeds found nothing`);
  });
}
