import assert from "node:assert/strict";
import { test } from "node:test";
import { isSigned } from "@flotilla/exercise-runner/labs/core";
import { createSigner } from "./signing-key.ts";

test("a signature made in a browser passes the teacher's verification, unless the text was modified", () => {
  const { sign, public: key } = createSigner(Buffer.alloc(32, 7));
  const signature = sign("años 5");
  assert.deepEqual(
    [isSigned("años 5", signature, key), isSigned("años 6", signature, key)],
    [true, false],
  );
  assert.equal(isSigned("años 5", signature, createSigner(Buffer.alloc(32, 8)).public), false);
});
