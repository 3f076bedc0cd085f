import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import type { Docker } from "@flotilla/supervisor";
import { claimSharedImages, removeSharedImages } from "./shared-images.ts";

test("images, including those in Docker, are kept while another cluster may use them", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "flotilla-shared-images-"));
  t.after(() => rmSync(home, { recursive: true }));
  const layout = { state: join(home, "a"), imageStore: join(home, ".images") } as Layout;
  const pruned: string[] = [];
  const pruneImages = async (label: string) => void pruned.push(label);
  for (const dir of ["a", "b"]) mkdirSync(join(home, dir));
  claimSharedImages(layout);
  writeFileSync(join(home, "b/cluster.json"), "{}");

  await removeSharedImages(layout, silentLogger, { pruneImages } as Docker);
  assert.ok(existsSync(layout.imageStore));
  rmSync(join(home, "b"), { recursive: true });
  await removeSharedImages(layout, silentLogger, { pruneImages } as Docker);
  assert.ok(!existsSync(layout.imageStore));
  assert.deepEqual(pruned, ["flotilla.lab"]);
});

test("a user's own directory named .images is neither used nor deleted", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "flotilla-shared-images-"));
  t.after(() => rmSync(home, { recursive: true }));
  const layout = { state: join(home, "a"), imageStore: join(home, ".images") } as Layout;
  mkdirSync(layout.imageStore);
  writeFileSync(join(layout.imageStore, "holiday.jpg"), "");
  assert.throws(() => claimSharedImages(layout), /is not Flotilla's image store/);
  await removeSharedImages(layout, silentLogger);
  assert.ok(existsSync(join(layout.imageStore, "holiday.jpg")));
});
