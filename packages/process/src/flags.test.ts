import assert from "node:assert/strict";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { type FlagSpecs, parseFlags } from "./flags.ts";

const FLAGS = {
  "enable-v2": { type: "bool", default: false, fixed: "there is no v2 API", help: "" },
  port: { type: "int", default: 1, help: "" },
} satisfies FlagSpecs;

test("a fixed flag accepts its default and rejects other values with the reason", () => {
  assert.deepEqual(parseFlags(FLAGS, ["--enable-v2=false", "--port", "2"]), {
    "enable-v2": false,
    port: 2,
  });
  assert.throws(
    () => parseFlags(FLAGS, ["--enable-v2"]),
    /^FlagError: invalid argument "true" for "--enable-v2" flag: there is no v2 API$/,
  );
});

test("a file that doesn't exist is an invalid value", () => {
  const flags = {
    config: { type: "string", isFile: true, help: "" },
    keys: { type: "list", isFile: true, help: "" },
  } satisfies FlagSpecs;
  const here = fileURLToPath(import.meta.url);
  assert.deepEqual(parseFlags(flags, [`--config=${here}`, `--keys=${here}`]), {
    config: here,
    keys: [here],
  });
  assert.throws(
    () => parseFlags(flags, [`--config=${here}`, `--keys=${here},/no/such/file`]),
    /for "--keys" flag: open \/no\/such\/file: no such file or directory$/,
  );
});
