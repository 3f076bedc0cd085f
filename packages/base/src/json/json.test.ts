import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { normalizeInt64 } from "./int64.ts";
import { hasLongNumber, readJson } from "./read.ts";

const MAX_INT64 = 2n ** 63n - 1n;
const MIN_INT64 = -(2n ** 63n);

/** JSON number formats, with the parsed value and the text that Kubernetes returns. */
const NUMBERS: [text: string, value: number | bigint, written: string][] = [
  ["9007199254740991", 9007199254740991, "9007199254740991"],
  ["9007199254740992", 9007199254740992n, "9007199254740992"],
  ["9007199254740993", 9007199254740993n, "9007199254740993"],
  ["-9007199254740993", -9007199254740993n, "-9007199254740993"],
  ["9223372036854775807", MAX_INT64, "9223372036854775807"],
  ["-9223372036854775808", MIN_INT64, "-9223372036854775808"],
  ["9223372036854775808", 2 ** 63, "9223372036854776000"],
  ["12345678901234567890123", 1.2345678901234568e22, "1.2345678901234568e+22"],
  ["9007199254740993.0", 9007199254740992, "9007199254740992"],
  ["1.0", 1, "1"],
  ["1e3", 1000, "1000"],
  ["0.1234567890123456789", 0.12345678901234568, "0.12345678901234568"],
];
for (const [text, value, written] of NUMBERS) {
  test(`${text} becomes ${written}`, () => {
    for (const around of [
      "%",
      "[%]",
      '{"a":%}',
      '{ "a" : [ 1 , % ] }',
      '[9223372036854775807,{},%,[],{"b":null}]',
    ]) {
      const read = readJson(around.replace("%", text));
      assert.equal(JSON.stringify(read), around.replaceAll(" ", "").replace("%", written));
    }
    assert.equal(readJson(text), value);
  });
}

test("only texts with long numbers are read by the exact reader", () => {
  const digits = "1234567890123456";
  for (const text of [
    `"${digits}"`,
    `{"id":"sha256:${digits}0"}`,
    `[${digits}.5]`,
    `[0.${digits}]`,
    `[${digits.slice(1)}]`,
  ]) {
    assert.equal(hasLongNumber(text), false, text);
  }
  for (let indent = 0; indent < 20; indent++) {
    assert.ok(hasLongNumber(`${" ".repeat(indent)}[${digits}]`));
    assert.ok(hasLongNumber(`["${"7".repeat(indent)}",-${digits}]`));
  }
});

/** Like fast-check's unit "binary", which needs over a second to list all characters. */
const anyCharacter = fc
  .integer({ min: 0, max: 0x10ffff })
  .map((code) => String.fromCodePoint(code));
const scalar = fc.oneof(
  fc.bigInt({ min: MIN_INT64, max: MAX_INT64 }).map(normalizeInt64),
  fc.constantFrom(MAX_INT64, MIN_INT64, 0, 1.5, 1e300),
  fc.double({ noNaN: true, noDefaultInfinity: true }).filter((value) => !Number.isInteger(value)),
  fc.string({ unit: anyCharacter }),
  fc.constantFrom('\\"', "\\", "12345678901234567", "[{,:", true, false, null),
);
const key = fc.oneof(fc.string(), fc.constantFrom("__proto__", "constructor", "7", ""));
const { value: json } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    scalar,
    fc.array(tie("value")),
    fc.dictionary(key, tie("value"), { noNullPrototype: true }),
  ),
}));

test("any JSON value round-trips, with and without whitespace", () => {
  fc.assert(
    fc.property(json, fc.constantFrom(undefined, 1, "\t"), (value, indent) => {
      const text = JSON.stringify([MAX_INT64, value], null, indent);
      assert.deepEqual(readJson(text), [MAX_INT64, value]);
      assert.equal(JSON.stringify(readJson(text), null, indent), text);
    }),
  );
});

test("input without long numbers is parsed like JSON.parse does, including duplicate keys", () => {
  const short = fc.json().filter((text) => !hasLongNumber(text));
  fc.assert(fc.property(short, (text) => assert.deepEqual(readJson(text), JSON.parse(text))));
  assert.deepEqual(readJson('{"a":9007199254740993,"a":1,"b":{"c":1},"b":9007199254740993}'), {
    a: 1,
    b: 9007199254740993n,
  });
  assert.throws(() => readJson("{9007199254740993"), SyntaxError);
});
