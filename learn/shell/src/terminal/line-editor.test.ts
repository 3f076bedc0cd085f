import assert from "node:assert/strict";
import { test } from "node:test";
import { keysOf, LineEditor } from "./line-editor.ts";

test("a line is typed, corrected and recalled as in a shell", () => {
  const editor = new LineEditor(() => {});
  const type = (keys: string) => {
    editor.begin("$ ");
    const lines = keysOf(keys).map((key) => editor.take(key));
    return lines.at(-1);
  };
  const left = "\x1b[D";
  const up = "\x1b[A";
  const down = "\x1b[B";
  assert.equal(type("get podz\x7fs\r"), "get pods");
  assert.equal(type(`gt${left}e\r`), "get");
  assert.equal(type(`${up}${up}\r`), "get pods");
  assert.equal(type(`${up}${up}${down} -A\r`), "get pods -A");
  assert.equal(type("abc\x15d\r"), "d");
  assert.equal(type("\x7f\r"), "");
});
