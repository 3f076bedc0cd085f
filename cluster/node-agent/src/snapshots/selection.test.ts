import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { selectPaths } from "./selection.ts";

test("the longest pattern decides, and symlinks aren't followed", (t) => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-selection-"));
  t.after(() => rmSync(root, { recursive: true }));
  for (const path of ["etc/a/b", "run/a", "var/pods/1/data/x", "var/pods/1/secret", "var/other"]) {
    mkdirSync(join(root, path), { recursive: true });
  }
  symlinkSync("1", join(root, "var/pods/2"));
  const select = (exclude: string[], include: string[]) =>
    selectPaths(root, { exclude, include }).sort();
  assert.deepEqual(select(["run", "var/pods"], ["var/pods/*/data"]), [
    "etc",
    "var/other",
    "var/pods/1/data",
  ]);
  assert.deepEqual(select(["run", "var/pods"], ["etc/*", "var/*"]), ["etc/a", "var/other"]);
});
