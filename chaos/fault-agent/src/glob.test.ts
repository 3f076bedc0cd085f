import assert from "node:assert/strict";
import { test } from "node:test";
import { glob } from "./glob.ts";

const CASES: [pattern: string, path: string, matches: boolean][] = [
  ["/data/a", "/data/a", true],
  ["/data/a", "/data/a/b", false],
  ["/data/*", "/data/.hidden", true],
  ["/data/*", "/data/a/b", false],
  ["/data/*", "/data", false],
  ["/data/**/*", "/data/a", true],
  ["/data/**/*", "/data/a/b/c", true],
  ["/data/**/*", "/database/a", false],
  ["/data/**/wal/0?", "/data/x/wal/wal/01", true],
  ["**/*.log", "/data/a/b.log", true],
  ["**/*.log", "/data/a.log/b", false],
  ["**", "/data", true],
  [`${"/**".repeat(100)}/b`, "/a".repeat(100), false],
];

test("a glob matches whole paths, and only ** crosses a slash", () => {
  for (const [pattern, path, matches] of CASES) {
    assert.equal(glob(pattern)(path), matches, `${pattern} ${path}`);
  }
});
