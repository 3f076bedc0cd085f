import assert from "node:assert/strict";
import { test } from "node:test";
import { stripVTControlCharacters } from "node:util";
import { formatMarkdown } from "./markdown.ts";

test("flotilla is replaced wherever it appears in a command", () => {
  const shown = (text: string) =>
    formatMarkdown(text, { colors: false, program: "./flotilla --name b" });
  assert.equal(shown("```\nflotilla status\n```"), "    ./flotilla --name b status");
  assert.equal(shown("See `flotilla status`."), "See `./flotilla --name b status`.");
  assert.equal(
    shown("```\ncurl $(flotilla service web --url)\n```"),
    "    curl $(./flotilla --name b service web --url)",
  );
  assert.equal(
    shown("```\nfor i in a b; do flotilla kill $i; done\n```"),
    "    for i in a b; do ./flotilla --name b kill $i; done",
  );
});

test("links show their URL", () => {
  const link = "It [happened in 2019](https://example.com/issues/1).";
  assert.equal(
    formatMarkdown(link, { colors: false, program: "flotilla" }),
    "It happened in 2019 (https://example.com/issues/1).",
  );
});

test("inline code is never wrapped, so that it can be pasted", () => {
  const text = formatMarkdown(`${"word ".repeat(16)}\`kubectl get pods -A\`.`, {
    colors: false,
    program: "flotilla",
  });
  assert.equal(text.split("\n")[1], "`kubectl get pods -A`.");
});

test("lines wrap between words, and list items get a hanging indent", () => {
  const style = { colors: true, program: "flotilla" };
  // 8 letters and a blank: ten of them are 92 wide with the number, which just fits
  const word = "**abcdefgh**";
  const lines = formatMarkdown(`9. ${Array(12).fill(word).join(" ")}\n10. b`, style).split("\n");
  const plain = lines.map((line) => stripVTControlCharacters(line));
  assert.deepEqual(plain, [
    `9. ${Array(10).fill("abcdefgh").join(" ")}`,
    `  ${Array(2).fill("abcdefgh").join(" ")}`,
    "10. b",
  ]);
  assert.match(lines[0]!, /\x1b\[1mabcdefgh/);
});
