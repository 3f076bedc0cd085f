import assert from "node:assert/strict";
import { test } from "node:test";
import { randomInt, seededRandom } from "@flotilla/base";
import { divideByWeight, type Weight } from "./divide.ts";

/** Webster's method by its definition: one replica at a time. */
function oneByOne(replicas: number, weights: readonly Weight[]): number[] {
  const shares = weights.map((weight) => ({ ...weight, count: 0 }));
  for (let i = 0; i < replicas; i++) {
    const [next] = shares.toSorted(
      (a, b) =>
        b.weight * (2 * a.count + 1) - a.weight * (2 * b.count + 1) ||
        a.count - b.count ||
        (a.name < b.name ? -1 : 1),
    );
    next!.count++;
  }
  return shares.map(({ count }) => count);
}

const divideReplicas = (replicas: number, weights: readonly Weight[]) =>
  divideByWeight(replicas, weights).map((target) => target.replicas);

test("the result is that of assigning one replica at a time", () => {
  const random = seededRandom(1);
  for (let round = 0; round < 300; round++) {
    const weights = Array.from({ length: 1 + randomInt(random, 8) }, (_, i) => ({
      name: `c${i}`,
      weight: 1 + randomInt(random, 10 ** randomInt(random, 4)),
    }));
    const replicas = randomInt(random, 200);
    assert.deepEqual(
      divideReplicas(replicas, weights),
      oneByOne(replicas, weights),
      JSON.stringify({ replicas, weights }),
    );
  }
});

test("the largest number of replicas is divided", () => {
  const weights = [
    { name: "a", weight: 3 },
    { name: "b", weight: 1 },
  ];
  assert.deepEqual(divideReplicas(2 ** 31 - 1, weights), [3 * 2 ** 29 - 1, 2 ** 29]);
});
