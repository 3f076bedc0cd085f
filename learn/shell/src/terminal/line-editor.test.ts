import assert from "node:assert/strict";
import { test } from "node:test";
import { LineEditor, splitKeys } from "./line-editor.ts";

test("a line is typed, corrected and recalled as in a shell", () => {
  const editor = new LineEditor(() => {});
  const type = (keys: string) => {
    editor.begin("$ ");
    const lines = splitKeys(keys).map((key) => editor.take(key));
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

test("a line that wraps is edited in place", () => {
  let shown = "";
  const editor = new LineEditor(
    (text) => (shown += text),
    () => 5,
  );
  const captureEcho = (keys: string) => {
    shown = "";
    for (const key of splitKeys(keys)) editor.take(key);
    return shown;
  };
  editor.begin("$ ");
  assert.equal(captureEcho("abc"), "abc\r\n");
  assert.equal(captureEcho("d"), "d");
  assert.equal(captureEcho("\x01"), "\x1b[1A\x1b[1C");
  assert.equal(captureEcho("\x1b[3~"), "bcd\r\n\x1b[J\x1b[1A\x1b[2C");
  assert.equal(captureEcho("\r"), "\x1b[1B\x1b[2D\r\n");
});
