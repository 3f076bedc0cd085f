import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { loadArchive } from "./archive.ts";
import { packDirectory } from "./pack-directory.ts";
import { locate } from "./stack.ts";
import { ImageStore } from "./store.ts";
import { computeDigest, createLayer, createTestImage, type TestEntry } from "./testing/images.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";
const dir = mkdtempSync(join(tmpdir(), "flotilla-archive-"));
after(() => rmSync(dir, { recursive: true, force: true }));

const load = async (...entries: TestEntry[]) => {
  const file = join(dir, "archive.tar");
  writeFileSync(file, await createLayer(...entries));
  return loadArchive(store, file, process.arch);
};
const store = new ImageStore(join(dir, "store"), {} as never);

test("archives of docker save (with files or links) and OCI layouts become images", {
  skip,
}, async () => {
  const layer = await createLayer(["app", "text"]);
  const image = createTestImage([layer], { Cmd: ["/app"] });
  const blobs = [...image.blobs].map(
    ([digest, data]): TestEntry => [`blobs/${digest.replace(":", "/")}`, data],
  );

  const saved = [
    { Config: "c.json", RepoTags: ["docker.io/library/saved:1", "also"], Layers: ["b/layer.tar"] },
  ];
  const loaded = await load(
    ["c.json", image.blobs.get(image.id)],
    ["a/layer.tar", layer],
    [{ name: "b/layer.tar", type: "symlink", linkname: "../a/layer.tar" }],
    ["manifest.json", JSON.stringify(saved)],
  );
  assert.deepEqual(
    loaded.map(({ name, id }) => [name, id]),
    [["saved:1", image.id], ["also:latest", image.id]], // biome-ignore format: a table
  );

  const annotations = { "org.opencontainers.image.ref.name": "layout:2" };
  const index = JSON.stringify({
    manifests: [
      { digest: computeDigest(image.manifest), size: image.manifest.length, annotations },
    ],
  });
  const manifest: TestEntry = [
    `blobs/${computeDigest(image.manifest).replace(":", "/")}`,
    image.manifest,
  ];
  const [laidOut] = await load(["index.json", index], manifest, ...blobs);
  assert.deepEqual([laidOut!.name, laidOut!.config.cmd], ["layout:2", ["/app"]]);
  assert.equal(
    readFileSync(locate(store.listLayerDirs(store.find("layout:2")!), "/app")!, "utf8"),
    "text",
  );
});

test("a directory is packed into an image archive", { skip }, async () => {
  const source = join(dir, "root");
  mkdirSync(join(source, "bin"), { recursive: true });
  writeFileSync(join(source, "bin/app"), "text");
  const archive = join(dir, "packed.tar");
  await packDirectory(
    source,
    { name: "packed:3", cmd: ["/bin/app"], env: { A: "b" } },
    archive,
    process.arch,
  );
  const [image] = await loadArchive(store, archive, process.arch);
  assert.deepEqual(
    [image!.name, image!.config.cmd, image!.config.env],
    ["packed:3", ["/bin/app"], ["A=b"]],
  );
  assert.equal(readFileSync(locate(store.listLayerDirs(image!), "/bin/app")!, "utf8"), "text");
});

test("a file that isn't an image archive is rejected, and its symlinks can't read other files", {
  skip,
}, async () => {
  await assert.rejects(
    load(["bin/sh"]),
    /is not an image archive; to import a plain root file system, run: flotilla image add/,
  );
  const saved = JSON.stringify([{ Config: "c.json", RepoTags: ["x"], Layers: [] }]);
  await assert.rejects(
    load(
      [{ name: "c.json", type: "symlink", linkname: "/etc/hostname" }],
      ["manifest.json", saved],
    ),
    /the archive has no c.json/,
  );
  writeFileSync(
    join(dir, "text"),
    "no tar at all, but longer than the five hundred and twelve bytes of a header. ".repeat(9),
  );
  await assert.rejects(
    loadArchive(store, join(dir, "text"), process.arch),
    /is not an image archive/,
  );
});
