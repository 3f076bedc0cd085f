import assert from "node:assert/strict";
import { test } from "node:test";
import { parseDetachKeys } from "./detach-keys.ts";

test("keys are named as in Docker", () => {
  assert.deepEqual([...parseDetachKeys("ctrl-p,ctrl-q")], [16, 17]);
  assert.deepEqual([...parseDetachKeys("ctrl-@,x,ctrl-[")], [0, 120, 27]);
  assert.throws(() => parseDetachKeys("alt-p"), /Unknown character: 'alt-p'/);
});
