import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, test } from "node:test";
import { addImage, findImage, listImages, normalizeImage, removeImage } from "./images.ts";

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "flotilla-images-"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

test("image names are normalized as in Docker", () => {
  for (const [given, full] of [
    ["web", "web:latest"],
    ["docker.io/library/web", "web:latest"],
    ["localhost:5000/a/b", "localhost:5000/a/b:latest"],
    ["localhost:5000/a/b:1", "localhost:5000/a/b:1"],
    ["a@sha256:0123", "a@sha256:0123"],
  ] as const) {
    assert.equal(normalizeImage(given), full);
  }
});

test("an image can be found by name and id, replaced, listed and removed", async () => {
  const first = await addImage(join(dir, "images"), {
    name: "app",
    rootfs: dir,
    entrypoint: ["/run"],
  });
  assert.deepEqual(await findImage(join(dir, "images"), "app:latest"), first);
  assert.deepEqual(await findImage(join(dir, "images"), first.id), first);
  const second = await addImage(join(dir, "images"), {
    name: "app",
    rootfs: dir,
    entrypoint: ["/other"],
  });
  assert.notEqual(second.id, first.id);
  assert.deepEqual(
    (await listImages(join(dir, "images"))).map((i) => i.entrypoint),
    [["/other"]],
  );
  assert.equal(await removeImage(join(dir, "images"), "app"), true);
  assert.equal(await removeImage(join(dir, "images"), "app"), false);
  assert.deepEqual(await listImages(join(dir, "images")), []);
});

test("an image whose rootfs is missing or relative is rejected", async () => {
  await assert.rejects(
    addImage(dir, { name: "x", rootfs: "relative" }),
    /must be an absolute path/,
  );
  await assert.rejects(addImage(dir, { name: "x", rootfs: "/no/such/dir" }), /is not a directory/);
});
