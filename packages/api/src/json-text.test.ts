import assert from "node:assert/strict";
import { test } from "node:test";
import { indentJson, jsonText } from "./json-text.ts";
import { encodeProtobuf } from "./protobuf/envelope.ts";

test("JSON uses Go's escapes and round-trips", () => {
  const value = { "a&b": "<sh -c 'x > y'>", lines: "\u2028\u2029", plain: 'ü"\\\n' };
  const text = jsonText(value);
  assert.equal(
    text,
    String.raw`{"a\u0026b":"\u003csh -c 'x \u003e y'\u003e","lines":"\u2028\u2029","plain":"ü\"\\\n"}`,
  );
  assert.deepEqual(JSON.parse(text), value);
});

test("a long text has the same escapes as a short one", () => {
  const text = '<a>&\u2028\u2029é…€😀\ud800"';
  const escaped = jsonText(text).slice(1, -1);
  assert.ok(jsonText(text.repeat(50_000)) === `"${escaped.repeat(50_000)}"`);
});

test("JSON within protobuf has Go's escapes, too, because newer versions of kubectl read ControllerRevisions that way", () => {
  const revision = {
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: { name: "r" },
    data: { a: "<" },
    revision: 1,
  };
  const text = Buffer.from(encodeProtobuf("apps/v1.ControllerRevision", revision)).toString(
    "latin1",
  );
  assert.ok(text.includes(String.raw`{"a":"\u003c"}`), text);
});

test("JSON is indented without changing its values", () => {
  const value = { a: [1, { b: 'x,{\\"[: \\n' }, []], "c:d": {}, e: null, f: [true, -1.5e3] };
  const expected = JSON.stringify(value, null, 2);
  assert.equal(indentJson(`${JSON.stringify(value)}\n`), expected);
  assert.equal(indentJson(expected), expected);
  assert.equal(
    indentJson('{"big":12345678901234567890, "none":[ ]}'),
    '{\n  "big": 12345678901234567890,\n  "none": []\n}',
  );
  const long = JSON.stringify("\\n".repeat(10_000_000));
  assert.equal(indentJson(long), long);
});
