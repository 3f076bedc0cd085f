import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { CLUSTER_DIRECTORY } from "./cluster-directory.ts";
import { claimDirectory, ForeignDirectoryError, removeOwnedDirectory } from "./owned-directory.ts";

const root = mkdtempSync(join(tmpdir(), "flotilla-owned-"));
after(() => rmSync(root, { recursive: true }));

function directoryWith(...names: string[]): string {
  const path = mkdtempSync(join(root, "d"));
  for (const name of names) writeFileSync(join(path, name), "");
  return path;
}

test("a claimed directory is deleted with its content, but not what its symbolic links point to", async () => {
  const path = join(root, "new/cluster");
  const foreign = directoryWith("thesis.tex");
  claimDirectory(path, CLUSTER_DIRECTORY);
  symlinkSync(foreign, join(path, "logs"));
  await removeOwnedDirectory(path, CLUSTER_DIRECTORY);
  assert.ok(!existsSync(path));
  assert.deepEqual(readdirSync(foreign), ["thesis.tex"]);
});

test("a directory with other files is neither claimed nor deleted, and neither is a file", async () => {
  const foreign = directoryWith("cluster.json");
  for (const path of [foreign, join(foreign, "cluster.json")]) {
    assert.throws(() => claimDirectory(path, CLUSTER_DIRECTORY), ForeignDirectoryError);
    await assert.rejects(removeOwnedDirectory(path, CLUSTER_DIRECTORY), ForeignDirectoryError);
  }
  assert.deepEqual(readdirSync(foreign), ["cluster.json"]);
});

test("a fresh volume can be claimed, and keeps its lost+found", async () => {
  const path = directoryWith();
  mkdirSync(join(path, "lost+found"));
  claimDirectory(path, CLUSTER_DIRECTORY);
  await removeOwnedDirectory(path, CLUSTER_DIRECTORY);
  assert.deepEqual(readdirSync(path), ["lost+found"]);
});
