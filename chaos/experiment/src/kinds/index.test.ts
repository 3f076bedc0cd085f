import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { FAULT_KINDS } from "./index.ts";

test("the user guide documents every kind of fault", () => {
  const page = readFileSync(join(import.meta.dirname, "../../../../docs/guides/chaos.md"), "utf8");
  const explained = [...page.matchAll(/^\| `(\w+Chaos)` \|/gm)].map(([, name]) => name);
  assert.deepEqual(explained.toSorted(), FAULT_KINDS.map(({ name }) => name).toSorted());
});
