import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateEtcd } from "./in-worker.ts";
import { type BugName, INJECTED_BUGS, type InjectedBug } from "./injected-bugs.ts";

const MAX_SEEDS = 200;

// Mutation tests of the checkers: each injects one bug, which must be found.
for (const [bug, { seed: first = 1, found }] of Object.entries(INJECTED_BUGS) as [
  BugName,
  InjectedBug,
][]) {
  test(`the checkers find an injected bug: ${bug}`, async () => {
    for (let seed = first; seed < first + MAX_SEEDS; seed++) {
      const violation = await simulateEtcd({ seed, bug }).then(
        () => undefined,
        (error: Error) => error.message.split("\n")[0]!,
      );
      if (violation) return assert.match(violation, found);
    }
    assert.fail(`${MAX_SEEDS} seeds found nothing`);
  });
}
