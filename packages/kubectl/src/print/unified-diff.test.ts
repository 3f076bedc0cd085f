import assert from "node:assert/strict";
import { test } from "node:test";
import { unifiedDiff } from "./unified-diff.ts";

const text = (words: string) => words.split(" ").join("\n").concat("\n");

// The expected texts are from GNU diff.
const CASES: [before: string, after: string, expected: string][] = [
  [text("a b c"), text("a b c"), ""],
  ["", text("a b"), "@@ -0,0 +1,2 @@\n+a\n+b\n"],
  [text("a"), text("b"), "@@ -1 +1 @@\n-a\n+b\n"],
  [
    text("1 2 3 4 5 6 7 8 9"),
    text("1 2 3 4 x 6 7 8 9"),
    "@@ -2,7 +2,7 @@\n 2\n 3\n 4\n-5\n+x\n 6\n 7\n 8\n",
  ],
  [
    text("1 2 3 4 5 6 7 8 9 10 11"),
    text("2 3 4 5 6 7 8 9 10 11 12"),
    "@@ -1,4 +1,3 @@\n-1\n 2\n 3\n 4\n@@ -9,3 +8,4 @@\n 9\n 10\n 11\n+12\n",
  ],
  [
    text("a b c d e f g h"),
    text("a x c d e f g y"),
    "@@ -1,8 +1,8 @@\n a\n-b\n+x\n c\n d\n e\n f\n g\n-h\n+y\n",
  ],
];
for (const [before, after, expected] of CASES) {
  test(`${JSON.stringify(before)} and ${JSON.stringify(after)}`, () =>
    assert.equal(unifiedDiff(before, after), expected));
}

const numbered = (count: number) => Array.from({ length: count }, (_, i) => `line ${i}\n`);

test("a long text with one change needs no table of all pairs of lines", () => {
  // Such a table would take 40 GB.
  const lines = numbered(100_000);
  assert.equal(
    unifiedDiff(lines.join(""), lines.with(1, "new\n").join("")),
    "@@ -1,5 +1,5 @@\n line 0\n-line 1\n+new\n line 2\n line 3\n line 4\n",
  );
});

test("if too many lines differ, the whole text is replaced", () => {
  const added = numbered(6000);
  const expected = `@@ -1 +1,6001 @@\n-same\n+same\n${added.map((line) => `+${line}`).join("")}`;
  assert.equal(unifiedDiff("same\n", `same\n${added.join("")}`), expected);
});
