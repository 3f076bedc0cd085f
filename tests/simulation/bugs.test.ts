import assert from "node:assert/strict";
import { test } from "node:test";
import { simulateCluster } from "./in-worker.ts";
import { PLANTS, type Plant, type PlantedBug } from "./plants.ts";

const SEEDS_MAX = 20;

// Each test injects one bug that the checks must detect.
for (const [plant, { seed: first = 1, found }] of Object.entries(PLANTS) as [Plant, PlantedBug][]) {
  test(`the checks find a planted bug: ${plant}`, async () => {
    for (let seed = first; seed < first + SEEDS_MAX; seed++) {
      const wrong = await simulateCluster({ seed, plant }).then(
        () => undefined,
        (error: Error) => error.message.split("\n")[0]!,
      );
      if (wrong) return assert.match(wrong, found);
    }
    assert.fail(`${SEEDS_MAX} seeds found nothing`);
  });
}
