import assert from "node:assert/strict";
import { test } from "node:test";
import { Pattern } from "./pattern.ts";

test("groups are those that a backtracking engine finds", () => {
  const sources = [
    "^/old(/|$)(.*)",
    "^/(a+?)(a*)(b)?",
    "^/(?:(x)|(y))/(.)",
    "([a-z]+)/([0-9]{2,3})",
    "^/(a|ab)(c|bcd)?",
    "^/(.)+",
    "^/old",
  ];
  const texts = ["/old", "/OLD/Ab/c", "/older", "/aaab", "/y/😀", "/é/ab/1234", "/abcd", ""];
  for (const source of sources) {
    for (const text of texts) {
      const expected = Array.from(
        new RegExp(source, "iu").exec(text) ?? [],
        (group) => group ?? "",
      );
      const pattern = new Pattern(`(?i)${source}`);
      assert.deepEqual(pattern.groups(text), expected, `${source} on ${text}`);
      assert.equal(pattern.test(text), expected.length > 0);
    }
  }
});

test("nested repetitions don't take exponential time", () => {
  const pattern = new Pattern("^/(a+)+$");
  const path = `/${"a".repeat(200)}!`;
  assert.equal(pattern.test(path), false);
  assert.deepEqual(pattern.groups(path), []);
});

test("lookarounds, backreferences and large programs are rejected", () => {
  for (const source of ["^/(?!api)", "(a)\\1", "a{600}b{600}"]) {
    assert.throws(() => new Pattern(source), /error parsing regexp/);
  }
});
