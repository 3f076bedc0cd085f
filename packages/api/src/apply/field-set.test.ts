import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import {
  difference,
  eachPath,
  type FieldSet,
  hasPath,
  intersection,
  memberWith,
  union,
} from "./field-set.ts";

/** Sets of up to three levels, written as FieldsV1. */
const sets = fc.letrec<{ node: FieldSet; set: FieldSet }>((tie) => ({
  node: fc.oneof({ maxDepth: 3 }, fc.constant({}), tie("set"), tie("set").map(memberWith)),
  set: fc.dictionary(fc.constantFrom("f:a", "f:b", "f:c"), tie("node"), { minKeys: 1, maxKeys: 3 }),
})).set;

function collectPaths(set: FieldSet): Set<string> {
  const paths = new Set<string>();
  eachPath(set, (path) => paths.add(path.join("/")));
  return paths;
}

test("sets of fields behave like sets of paths", () => {
  fc.assert(
    fc.property(sets, sets, (a, b) => {
      const left = collectPaths(a);
      const right = collectPaths(b);
      assert.deepEqual(collectPaths(union(a, b)), new Set([...left, ...right]));
      assert.deepEqual(
        collectPaths(difference(a, b)),
        new Set([...left].filter((path) => !right.has(path))),
      );
      assert.deepEqual(
        collectPaths(intersection(a, b)),
        new Set([...left].filter((path) => right.has(path))),
      );
      for (const path of left) assert.ok(hasPath(a, path.split("/")));
    }),
  );
});
