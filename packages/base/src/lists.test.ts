import assert from "node:assert/strict";
import { test } from "node:test";
import { InvariantError } from "./assert.ts";
import { allCaptures, captures } from "./captures.ts";
import { hasAtLeast, hasLength, isNonEmpty, zip } from "./lists.ts";
import { afterLast, beforeFirst } from "./split.ts";

test("the length guards compare the length", () => {
  const lists: number[][] = [[], [1], [1, 2], [1, 2, 3]];
  assert.deepEqual(lists.filter(isNonEmpty), lists.slice(1));
  assert.deepEqual(
    lists.filter((list) => hasLength(list, 2)),
    [[1, 2]],
  );
  assert.deepEqual(
    lists.filter((list) => hasAtLeast(list, 2)),
    lists.slice(2),
  );
});

test("zip stops at the end of the shorter list, and keeps undefined items", () => {
  assert.deepEqual(zip([1, 2], ["a"]), [[1, "a"]]);
  assert.deepEqual(zip([1], [undefined, "b"]), [[1, undefined]]);
});

test("captures returns the groups of a match, and rejects a pattern whose mandatory group is optional", () => {
  const pair = /(\w+)(?:=(\w+))?/;
  assert.deepEqual(captures(pair, "a=b", 1), ["a", "b"]);
  assert.deepEqual(captures(pair, "a", 1), ["a", undefined]);
  assert.equal(captures(pair, "=", 1), undefined);
  assert.throws(() => captures(pair, "a", 2), InvariantError);
  assert.deepEqual(allCaptures(/(\d)x/g, "1x 2x 3", 1), [["1"], ["2"]]);
});

test("beforeFirst and afterLast return the outer parts of a split", () => {
  for (const text of ["", "a", "a::b", "::a::b::", "a::b::c"]) {
    assert.equal(beforeFirst(text, "::"), text.split("::")[0]);
    assert.equal(afterLast(text, "::"), text.split("::").at(-1));
  }
});
