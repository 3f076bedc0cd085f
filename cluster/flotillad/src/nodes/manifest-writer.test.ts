import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { ManifestWriter } from "./manifest-writer.ts";

test("a new or unmodified manifest is written; an edited one is kept", (t) => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-manifests-"));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "manifests"));
  const file = join(root, "manifests/etcd.yaml");
  const writer = () => new ManifestWriter(join(root, "manifests"), join(root, "manifests.json"));

  assert.equal(writer().put("etcd.yaml", "1", { restore: false }), "written");
  assert.equal(writer().put("etcd.yaml", "1", { restore: false }), "same");
  assert.equal(writer().put("etcd.yaml", "2", { restore: false }), "written");
  assert.equal(writer().isEdited("etcd.yaml"), false);

  writeFileSync(file, "2 and more");
  assert.equal(writer().isEdited("etcd.yaml"), true);
  assert.equal(writer().put("etcd.yaml", "2", { restore: true }), "edited");
  assert.equal(writer().put("etcd.yaml", "3", { restore: true }), "edited");
  assert.equal(readFileSync(file, "utf8"), "2 and more");

  writeFileSync(file, "3"); // changed back to what we would write
  assert.equal(writer().put("etcd.yaml", "3", { restore: false }), "same");
  assert.equal(writer().put("etcd.yaml", "4", { restore: false }), "written");

  rmSync(file);
  assert.equal(writer().put("etcd.yaml", "4", { restore: false }), "removed");
  assert.equal(writer().put("etcd.yaml", "4", { restore: true }), "written");

  rmSync(file);
  symlinkSync("/a/path/on/the/node", file);
  assert.equal(writer().put("etcd.yaml", "4", { restore: true }), "edited");
});
