import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempDisposableSync, readdirSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { makeNodeDirectory } from "./node-directory.ts";

test("a node's directory is created with its parents, but never through a symlink", () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), "flotilla-node-directory-"));
  const root = join(temporary.path, "node");
  const outside = join(temporary.path, "outside");
  mkdirSync(outside);

  makeNodeDirectory(root, join(root, "var/lib"));
  assert.ok(existsSync(join(root, "var/lib")));

  symlinkSync(outside, join(root, "var/log"));
  assert.throws(
    () => makeNodeDirectory(root, join(root, "var/log/pods")),
    /^Error: \/var\/log of the node must be a directory/,
  );
  assert.deepEqual(readdirSync(outside), []);
});
