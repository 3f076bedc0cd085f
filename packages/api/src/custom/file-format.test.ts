import assert from "node:assert/strict";
import { test } from "node:test";
import * as z from "zod";
import { builtInType } from "./built-in-types.ts";
import { embedJsonSchema, parseFile, port, text } from "./file-format.ts";

const SCHEMA = z.strictObject({
  name: text.transform((name) => name.toUpperCase()).optional(),
  server: z.strictObject({ port: port.default(80) }).prefault({}),
  path: z.string().regex(/^\//).optional(),
  size: z.union([z.string(), z.number()], "must be a string or a number").optional(),
  job: embedJsonSchema(builtInType("batch/v1.JobSpec")).describe("A Job.").optional(),
});
const parse = (source: string) => parseFile(source, SCHEMA, "the file");

test("null counts as missing, and defaults and transforms apply", () => {
  assert.deepEqual(parse("name: a\nserver:\npath:"), { name: "A", server: { port: 80 } });
});

test("errors have the field's path, also in unions and embedded schemas", () => {
  for (const [source, message] of [
    ["server: {prt: 1}", /server\.prt: Forbidden: unknown field \(did you mean "port"\?\)/],
    ["path: a", /path in body should match '\^\/'$/],
    ["size: true", /size: Invalid value: true: must be a string or a number$/],
    ["job: {parallelism: many}", /job\.parallelism in body must be of type integer/],
  ] as const) {
    assert.throws(() => parse(source), { name: "ConfigFileError", message });
  }
});
