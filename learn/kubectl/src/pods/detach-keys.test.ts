import assert from "node:assert/strict";
import { test } from "node:test";
import { detachKeysOf } from "./detach-keys.ts";

test("keys are named as in Docker", () => {
  assert.deepEqual([...detachKeysOf("ctrl-p,ctrl-q")], [16, 17]);
  assert.deepEqual([...detachKeysOf("ctrl-@,x,ctrl-[")], [0, 120, 27]);
  assert.throws(() => detachKeysOf("alt-p"), /Unknown character: 'alt-p'/);
});
