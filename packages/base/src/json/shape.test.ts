import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeShape } from "./shape.ts";

const SHAPE = {
  "name!": "string",
  ports: [{ port: "number" }],
  labels: { "*": "string" },
} as const;

test("nulls are absent, and unknown fields are kept and reported", () => {
  const unknown: string[] = [];
  const value = { name: "a", ports: [null, { port: null, x: null }], labels: null };

  const decoded = decodeShape(value, SHAPE, (_, path) => unknown.push(path));
  assert.deepEqual(decoded, { name: "a", ports: [{ x: null }] });
  assert.deepEqual(unknown, ["ports[1].x"]);
});

const INVALID: [value: unknown, message: string][] = [
  [[], "the content must be an object, not a list"],
  [{ name: null }, "name is required"],
  [{ name: "a", ports: {} }, "ports must be a list, not an object"],
  [{ name: "a", ports: [{ port: "80" }] }, "ports[0].port must be a number, not a string"],
  [{ name: "a", labels: { constructor: 1 } }, "labels.constructor must be a string, not a number"],
];

for (const [value, message] of INVALID) {
  test(message, () => assert.throws(() => decodeShape(value, SHAPE), { message }));
}
