// Requires: linux, root
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { buildSpec, clusterLayout, getTemporaryDirectory } from "@flotilla/cluster-spec";
import { Steps } from "@flotilla/control";
import { addImage, createUnpackDir, listImages } from "@flotilla/cri/images.ts";
import { ImageStore, loadArchive } from "@flotilla/oci";
import { systemClock as clock } from "@flotilla/process";
import { writeState } from "../config/index.ts";
import { copyImages } from "./copy-images.ts";

/** Writes an archive as `docker save` does. The image has one file, /version. */
function saveImage(parent: string, names: string[], version: string): string {
  const dir = mkdtempSync(join(parent, "archive-"));
  writeFileSync(join(dir, "version"), version);
  execFileSync("tar", ["-cf", "layer.tar", "version"], { cwd: dir });
  const digest = createHash("sha256")
    .update(readFileSync(join(dir, "layer.tar")))
    .digest("hex");
  const config = {
    os: "linux",
    config: {},
    rootfs: { type: "layers", diff_ids: [`sha256:${digest}`] },
  };
  writeFileSync(join(dir, "config.json"), JSON.stringify(config));
  writeFileSync(
    join(dir, "manifest.json"),
    JSON.stringify([{ Config: "config.json", RepoTags: names, Layers: ["layer.tar"] }]),
  );
  execFileSync("tar", ["-cf", "image.tar", "manifest.json", "config.json", "layer.tar"], {
    cwd: dir,
  });
  return join(dir, "image.tar");
}

function readVersions(store: ImageStore): string[] {
  return store
    .list()
    .map(
      (image) => `${image.name} ${readFileSync(join(store.listLayerDirs(image)[0]!, "version"))}`,
    )
    .sort();
}

test("a temporary cluster gets the user's images, and its archives change none of them", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "flotilla-copy-images-"));
  t.after(() => rmSync(home, { recursive: true }));
  const user = clusterLayout(join(home, "flotilla"));
  const temporary = clusterLayout(join(getTemporaryDirectory(home), "check-x"));
  const userStore = new ImageStore(user.imageStore, clock);

  const [loaded] = await loadArchive(
    userStore,
    saveImage(home, ["loaded:1", "replaced:1"], "user"),
    process.arch,
  );
  for (const name of ["pulled:1", "unused:1"]) {
    userStore.save({ ...loaded!, name, repoDigest: "x@sha256:1" });
  }
  for (const name of ["added:1", "replaced:1"]) {
    const rootfs = await createUnpackDir(user.images, name);
    mkdirSync(join(rootfs, "bin"));
    await addImage(user.images, { name, rootfs });
  }
  // Although this cluster doesn't use Docker, the user builds images with it.
  const spec = buildSpec({ name: "flotilla", runtime: "process" });
  writeState(user.clusterFile, { spec, status: {}, desired: "running", down: [], forwards: [] });
  const before = [readVersions(userStore), await listImages(user.images)];

  const docker = {
    ping: async () => true,
    imageId: async (name: string) => (["built:1", "replaced:1"].includes(name) ? "id" : undefined),
    saveImage: async (_id: string, file: string) =>
      copyFileSync(saveImage(home, [], "docker"), file),
  };
  const request = {
    sourceStateDir: user.state,
    dockerEndpoint: "unix:///docker.sock",
    names: ["pulled:1", "built:1", "replaced:1", "missing:1"],
    archives: [saveImage(home, ["replaced:1"], "archive")],
  };
  const deps = { clock, install: { path: "" }, connectDocker: () => docker };
  const steps = new Steps(clock, () => {});
  await assert.rejects(copyImages(user, deps, request, steps), /only a temporary cluster/);
  await copyImages(temporary, deps, request, steps);
  assert.deepEqual([readVersions(userStore), await listImages(user.images)], before);

  rmSync(user.state, { recursive: true });
  rmSync(user.imageStore, { recursive: true });
  assert.deepEqual(readVersions(new ImageStore(temporary.imageStore, clock)), [
    "built:1 docker",
    "loaded:1 user",
    "pulled:1 user",
    "replaced:1 archive",
  ]);
  const added = await listImages(temporary.images);
  assert.deepEqual(
    added.map(({ name, rootfs }) => [name, readdirSync(rootfs)]),
    [["added:1", ["bin"]]],
  );
});
