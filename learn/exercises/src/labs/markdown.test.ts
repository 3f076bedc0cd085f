import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { type Inline, readMarkdown } from "./markdown.ts";

const LABS = join(dirname(fileURLToPath(import.meta.url)), "../../../labs");

test("paragraphs, lists, headings and code", () => {
  const text =
    "Look at `etcd@cp1`,\nand **kill `it`**:\n\n```\nflotilla kill a\n\n- b\n```\n- one\n- *two*\n3. three\n### Why\nSee [etcd](https://etcd.io).";
  assert.deepEqual(readMarkdown(text), [
    {
      kind: "paragraph",
      parts: [
        "Look at ",
        { kind: "code", text: "etcd@cp1" },
        ", and ",
        { kind: "strong", parts: ["kill ", { kind: "code", text: "it" }] },
        ":",
      ],
    },
    { kind: "code", text: "flotilla kill a\n\n- b" },
    { kind: "list", ordered: false, start: 1, items: [["one"], [{ kind: "em", parts: ["two"] }]] },
    { kind: "list", ordered: true, start: 3, items: [["three"]] },
    { kind: "heading", parts: ["Why"] },
    {
      kind: "paragraph",
      parts: ["See ", { kind: "link", text: "etcd", to: "https://etcd.io" }, "."],
    },
  ]);
});

test("HTML and links to scripts stay text", () => {
  const text = '<img src=x onerror="alert(1)"> [a](javascript:alert(1)) 2 * 3 * 4';
  assert.deepEqual(readMarkdown(text), [{ kind: "paragraph", parts: [text] }]);
});

test("an unterminated code block extends to the end", () => {
  assert.deepEqual(readMarkdown("```\na"), [{ kind: "code", text: "a" }]);
});

test("no Markdown syntax is left in the rendered labs", () => {
  const plain = (part: Inline): string => {
    if (typeof part === "string") return part;
    return "parts" in part ? part.parts.map(plain).join("") : "";
  };
  const files = readdirSync(LABS, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".md"),
  );
  assert.ok(files.length > 40);
  for (const file of files) {
    // The summary below the title is rendered without its marker.
    const blocks = readMarkdown(
      readFileSync(join(LABS, file), "utf8").replace(/^(# .*\n+)> /, "$1"),
    );
    const texts = blocks.flatMap((block) =>
      "items" in block ? block.items : "parts" in block ? [block.parts] : [],
    );
    for (const text of texts) assert.doesNotMatch(text.map(plain).join(""), /`|\*\*|^#|\]\(/, file);
  }
});
