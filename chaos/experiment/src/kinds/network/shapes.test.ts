import assert from "node:assert/strict";
import { test } from "node:test";
import { partition, type Shape } from "./shapes.ts";

const names = (count: number) => [..."abcdefghi"].slice(0, count);

/** For each member, those that it reaches, including itself. */
const reachable = (shape: Shape, count: number): string[] =>
  partition(shape, names(count), String).members.map(({ unreachable }) =>
    names(count)
      .filter((name) => !unreachable.includes(name))
      .join(""),
  );

const OF_FIVE: [Shape, string, string][] = [
  ["isolate-one", "a bcde bcde bcde bcde", "between {a} and {b, c, d, e}"],
  ["majority-minority", "ab ab cde cde cde", "between {a, b} and {c, d, e}"],
  ["bridge", "abcde abc abc ade ade", "between {b, c} and {d, e}, with a as a bridge"],
  ["ring", "abe abc bcd cde ade", "except along the ring a, b, c, d, e"],
];

for (const [shape, expected, text] of OF_FIVE) {
  test(`${shape} of five members`, () => {
    assert.equal(reachable(shape, 5).join(" "), expected);
    assert.equal(partition(shape, names(5), String).text, text);
  });
}

test("in a ring of any size, each member reaches a different majority, but not everyone", () => {
  for (let count = 4; count <= 9; count++) {
    const views = reachable("ring", count);
    assert.equal(new Set(views).size, count);
    for (const view of views) {
      assert.ok(view.length > count / 2 && view.length < count, `${view} of ${count}`);
    }
  }
});

test("an even number of members still has a majority", () => {
  assert.deepEqual(reachable("majority-minority", 4), ["a", "bcd", "bcd", "bcd"]);
});

test("a shape that would cut nothing is rejected", () => {
  assert.throws(
    () => reachable("ring", 3),
    /the shape ring needs at least 4 targets, but has \{a, b, c\}/,
  );
  assert.throws(() => reachable("bridge", 2), /at least 3/);
});
