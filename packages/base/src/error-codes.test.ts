import assert from "node:assert/strict";
import { test } from "node:test";
import { hasErrorCode, undefinedIfMissing, unlessErrorCode } from "./error-codes.ts";

const systemError = (code: string) => Object.assign(new Error(code), { code });

test("only errors with one of the codes match", () => {
  assert.equal(hasErrorCode(systemError("ENOENT"), "ESRCH", "ENOENT"), true);
  for (const other of [systemError("EIO"), new Error("ENOENT"), "ENOENT", undefined, null]) {
    assert.equal(hasErrorCode(other, "ENOENT"), false);
  }
});

test("a missing file becomes undefined, and other errors are rethrown", async () => {
  assert.equal(await Promise.reject(systemError("ENOENT")).catch(undefinedIfMissing), undefined);
  await assert.rejects(Promise.reject(systemError("EMFILE")).catch(undefinedIfMissing), /EMFILE/);
});

test("a synchronous call only drops the expected codes", () => {
  const fail = (code: string) => () => {
    throw systemError(code);
  };
  assert.equal(
    unlessErrorCode(["ENOENT"], () => 7),
    7,
  );
  assert.equal(unlessErrorCode(["ENOENT"], fail("ENOENT")), undefined);
  assert.throws(() => unlessErrorCode(["ENOENT"], fail("EACCES")), /EACCES/);
});
