import assert from "node:assert/strict";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterEach, beforeEach, test } from "node:test";
import { copyStack } from "./copy.ts";
import { UNPACK_LIMITS, unpackLayer } from "./layer.ts";
import { locate, namesIn, resolveIn } from "./stack.ts";
import { ImageStore } from "./store.ts";
import { computeDigest, createLayer, type TestEntry } from "./testing/images.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";
let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "flotilla-layer-"));
  mkdirSync(join(dir, "layer"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const unpack = async (entries: TestEntry[], limits = UNPACK_LIMITS) =>
  unpackLayer(Readable.from([await createLayer(...entries)]), join(dir, "layer"), limits);
const at = (path: string) => join(dir, "layer", path);

test("unpacked files have the owners, permissions, times and links of the archive", {
  skip,
}, async () => {
  await unpack([
    [{ name: "locked", type: "directory", mode: 0o500, uid: 3, gid: 4 }],
    [{ name: "locked/su", mode: 0o4755, uid: 70_000, gid: 5 }, "program"],
    [{ name: "hard", type: "link", linkname: "locked/su" }],
    [{ name: "soft", type: "symlink", linkname: "/etc/passwd" }],
    [{ name: "no/parents/given" }],
    [{ name: "twice" }, "old"],
    [{ name: "twice" }, "new"],
  ]);
  const su = statSync(at("locked/su"));
  assert.deepEqual(
    [su.mode & 0o7777, su.uid, su.gid, su.nlink, su.mtimeMs],
    [0o4755, 70_000, 5, 2, 1_000_000_000_000],
  );
  const locked = statSync(at("locked"));
  assert.deepEqual(
    [locked.mode & 0o7777, locked.uid, locked.mtimeMs],
    [0o500, 3, 1_000_000_000_000],
  );
  assert.equal(readlinkSync(at("soft")), "/etc/passwd");
  assert.equal(readFileSync(at("twice"), "utf8"), "new");
});

test("a hostile layer can't write outside its directory or create devices", { skip }, async () => {
  const outside = join(dir, "outside");
  mkdirSync(outside);
  writeFileSync(join(outside, "victim"), "safe");

  // Symlinks to the outside are resolved relative to the layer's root.
  await unpack([
    [{ name: "out", type: "symlink", linkname: outside }],
    ["out/victim", "overwritten"],
    [{ name: "up", type: "symlink", linkname: "../../outside/victim" }],
    ["up", "overwritten"],
    [{ name: "disk", type: "block-device", devmajor: 8, devminor: 0 }],
    [{ name: "null", type: "character-device" }],
  ]);
  assert.equal(readFileSync(join(outside, "victim"), "utf8"), "safe");
  assert.deepEqual(
    [existsSync(at("disk")), existsSync(at("null")), lstatSync(at("up")).isFile()],
    [false, false, true],
  );

  for (const [entries, why] of [
    [[["../evil"]], /outside of the image/],
    [[[{ name: "x", type: "link", linkname: "../../outside/victim" }]], /outside of the image/],
    [[[{ name: "x", type: "link", linkname: "out/victim2" }]], /which its layer does not have/],
    [[["f"], ["f/below"]], /not a directory/],
    [[[{ name: "l", type: "symlink", linkname: "l" }], ["l/x"]], /too many symbolic links/],
  ] as [TestEntry[], RegExp][]) {
    await assert.rejects(unpack(entries), { message: why });
  }
  assert.deepEqual(readdirSync(outside), ["victim"]);
});

test("unpacking stops before an archive fills the disk", { skip }, async () => {
  await assert.rejects(
    unpack([["a"], ["b"], ["c"]], { ...UNPACK_LIMITS, maxEntries: 2 }),
    /more than 2 files/,
  );
  await assert.rejects(
    unpack([["a"]], { ...UNPACK_LIMITS, minFreeBytes: Number.MAX_SAFE_INTEGER }),
    /no space left on device/,
  );
});

test("stacked layers show replaced files, and hide deleted files and the contents of opaque directories", {
  skip,
}, async () => {
  const store = new ImageStore(join(dir, "store"), {} as never);
  const layers = [
    await createLayer(
      ["a/old", "1"],
      ["a/keep", "1"],
      ["etc/x/deep", "1"],
      ["etc/x/deeper/y", "1"],
      ["d/inside", "1"],
    ),
    await createLayer(
      ["a/.wh.old"],
      ["etc/x/new", "2"],
      ["etc/x/.wh..wh..opq"],
      [".wh.d"],
      ["d/other", "2"],
    ),
    await createLayer([{ name: "link", type: "symlink", linkname: "/etc/x/../x" }]),
  ];

  for (const layer of layers) {
    await store.ensureLayer(computeDigest(layer), (dir) =>
      unpackLayer(Readable.from([layer]), dir),
    );
  }
  const { stack } = store.buildStack([...layers, layers[0]!].slice(0, 3).map(computeDigest));
  const tree = stack.map((name) => join(store.dir, "layers", name));

  assert.deepEqual([namesIn(tree, "/").sort(), namesIn(tree, "/a"), namesIn(tree, "/etc/x"), namesIn(tree, "/d")], [
    ["a", "d", "etc", "link"], ["keep"], ["new"], ["other"],
  ]); // biome-ignore format: a table
  assert.equal(locate(tree, "/a/old"), undefined);
  assert.equal(locate(tree, "/etc/x/deeper/y"), undefined);
  assert.equal(resolveIn(tree, "/link/new"), "/etc/x/new");

  // The kernel's own overlay file system has to show the same files.
  const { execFileSync } = await import("node:child_process");
  const script = `mount -t overlay overlay -o lowerdir=${tree.join(":")} "$1" && cd "$1" && find . ! -type d | sort`;
  mkdirSync(join(dir, "merged"));
  const seen = execFileSync("unshare", ["--mount", "sh", "-c", script, "sh", join(dir, "merged")], {
    encoding: "utf8",
  });
  assert.deepEqual(seen.trim().split("\n"), ["./a/keep", "./d/other", "./etc/x/new", "./link"]);

  // So does a copy, which is used where no overlay can be mounted.
  mkdirSync(join(dir, "copy"));
  await copyStack(tree, join(dir, "copy"));
  const copied = readdirSync(join(dir, "copy"), { recursive: true, withFileTypes: true }).filter(
    (entry) => !entry.isDirectory(),
  );
  assert.deepEqual(
    copied
      .map(({ parentPath, name }) => join(parentPath, name).replace(join(dir, "copy"), "."))
      .sort(),
    seen.trim().split("\n"),
  );
});

test("a copy keeps owners, permissions, times and hard links", { skip }, async () => {
  await unpack([
    [{ name: "bin", type: "directory", mode: 0o500, uid: 3 }],
    [{ name: "bin/su", mode: 0o4755, uid: 7 }, "program"],
    [{ name: "bin/hard", type: "link", linkname: "bin/su" }],
  ]);
  mkdirSync(join(dir, "copy"));
  await copyStack([join(dir, "layer")], join(dir, "copy"));
  const su = statSync(join(dir, "copy/bin/su"));
  assert.deepEqual(
    [su.mode & 0o7777, su.uid, su.nlink, su.mtimeMs],
    [0o4755, 7, 2, 1_000_000_000_000],
  );
  assert.deepEqual(
    [statSync(join(dir, "copy/bin")).mode & 0o7777, statSync(join(dir, "copy/bin")).uid],
    [0o500, 3],
  );
});
