import assert from "node:assert/strict";
import { test } from "node:test";
import { parseBackend } from "./backends.ts";

for (const bad of ["", "host", ":1", "host:", "host:0", "host:70000", "host:x"]) {
  test(`"${bad}" is not a valid backend`, () =>
    assert.throws(() => parseBackend(bad), /not host:port/));
}
