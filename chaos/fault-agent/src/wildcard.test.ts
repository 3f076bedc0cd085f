import assert from "node:assert/strict";
import { test } from "node:test";
import { wildcard } from "./wildcard.ts";

test("a pattern must match the entire string", () => {
  const matching = (pattern: string) =>
    ["", "/a", "/a.b", "/aab", "/a/b/c"].filter(wildcard(pattern));
  assert.deepEqual(matching("*"), ["", "/a", "/a.b", "/aab", "/a/b/c"]);
  assert.deepEqual(matching("/a"), ["/a"]);
  assert.deepEqual(matching("/a.b"), ["/a.b"]);
  assert.deepEqual(matching("/a?b"), ["/a.b", "/aab"]);
  assert.deepEqual(matching("*ab"), ["/aab"]);
  assert.deepEqual(matching("/*b**"), ["/a.b", "/aab", "/a/b/c"]);
});

test("a pattern with many stars doesn't block the agent", () => {
  assert.equal(wildcard(`${"*a".repeat(50)}b`)("a".repeat(500)), false);
});
