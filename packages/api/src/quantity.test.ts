import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import {
  addQuantity,
  canonicalQuantity,
  compareQuantity,
  formatQuantity,
  parseQuantity,
  quantityMilliValue,
  quantityValue,
  roundedToMilli,
} from "./quantity.ts";

test("canonical form", () => {
  const table: [string, string][] = [
    ["0", "0"],
    ["0.0", "0"],
    ["1", "1"],
    ["1000m", "1"],
    ["0.5", "500m"],
    ["1.5", "1500m"],
    ["100m", "100m"],
    ["1000", "1k"],
    ["1024", "1024"],
    ["1Ki", "1Ki"],
    ["1024Ki", "1Mi"],
    ["1.5Gi", "1536Mi"],
    ["0.5Ki", "512"],
    ["1e3", "1e3"],
    ["1E3", "1E3"],
    ["1E", "1E"],
    ["+5", "+5"],
    ["-5m", "-5m"],
    [".5", "500m"],
    ["5.", "5."],
    ["100000n", "100u"],
    ["0.1n", "1n"],
    ["12345", "12345"],
    ["1000000", "1M"],
    ["128Mi", "128Mi"],
    ["1000Mi", "1000Mi"],
    ["1e-3", "1e-3"],
    ["100Ei", "9223372036854775807"],
    ["500", "500"],
    ["12E", "12E"],
    ["100E", "100E"],
    ["1e99", "1e99"],
    ["1e100", "10e99"],
    ["1000P", "1E"],
    ["12345678901234567890", "12345678901234567890"],
    ["8Ei", "9223372036854775807"],
    ["-9Ei", "-9223372036854775807"],
    ["1.234", "1.234"],
    ["1.2345", "1234500u"],
    ["1.5000", "1500m"],
    ["2.50", "2500m"],
    ["1.1Gi", "1181116006400m"],
    ["-0.1n", "-1n"],
    ["100000k", "100M"],
    ["1e5", "100e3"],
    ["007", "007"],
    ["k", "0"],
  ]; // prettier-ignore

  for (const [text, want] of table) assert.equal(canonicalQuantity(text), want, text);
});

test("errors about bad quantities name the broken rule", () => {
  const table: [string, RegExp][] = [
    ["", /regular expression/],
    ["abc", /regular expression/],
    ["1 Gi", /regular expression/],
    ["Ei", /numeric/],
    ["1Gib", /regular expression/],
    ["1KKi", /suffix/],
    ["1ki", /suffix/],
    ["1.2.3", /regular expression/],
  ]; // prettier-ignore
  for (const [text, want] of table) assert.throws(() => parseQuantity(text), want, text);
});

test("values round up", () => {
  assert.equal(quantityValue("100m"), 1);
  assert.equal(quantityValue("1Gi"), 2 ** 30);
  assert.equal(quantityMilliValue("1.5"), 1500);
  assert.equal(quantityMilliValue("100u"), 1);
  assert.equal(quantityValue(undefined), 0);
});

test("resource quantities are rounded to milli-units", () => {
  for (const [text, rounded] of [
    ["100u", "1m"],
    ["1.000001", "1001m"],
    ["1500m", "1500m"],
    ["2Gi", "2Gi"],
  ] as const) {
    assert.equal(roundedToMilli(text), rounded);
  }
});

const quantityText = fc
  .tuple(
    fc.integer({ min: 0, max: 1_000_000 }),
    fc.constantFrom("", "m", "k", "M", "G", "Ki", "Mi", "Gi", "u", "e3"),
  )
  .map(([n, suffix]) => `${n}${suffix}`);

test("canonical form keeps the value and is stable", () => {
  fc.assert(
    fc.property(quantityText, (text) => {
      const canonical = canonicalQuantity(text);
      assert.equal(compareQuantity(parseQuantity(canonical), parseQuantity(text)), 0);
      assert.equal(canonicalQuantity(canonical), canonical);
    }),
  );
});

test("addition commutes in value", () => {
  fc.assert(
    fc.property(quantityText, quantityText, (a, b) => {
      const x = parseQuantity(a);
      const y = parseQuantity(b);
      assert.equal(compareQuantity(addQuantity(x, y), addQuantity(y, x)), 0);
      assert.equal(parseQuantity(formatQuantity(addQuantity(x, y))).nanos, x.nanos + y.nanos);
    }),
  );
});
