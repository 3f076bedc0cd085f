// Takes random trees of files through the code that saves, exports, imports and restores them. GNU
// tar is the independent judge.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { createFifo, NS_PER_SECOND, setTimes, setXattr } from "@flotilla/linux/files.ts";
import { NodeFiles, replaceWithStaged } from "@flotilla/node-agent";
import { systemClock } from "@flotilla/process";
import * as fc from "fast-check";
import { verifyManifest, writeManifest } from "./archive/manifest.ts";
import { packArchive } from "./archive/pack.ts";
import { unpackArchive } from "./archive/unpack.ts";

const hasAllUsers =
  process.getuid?.() === 0 && fs.readFileSync("/proc/self/uid_map", "utf8").includes("4294967295");
const VOLUME = "var/lib/volumes/data";
/** The pattern makes the agent pass each of the volume's entries by name. */
const BY_NAME = { exclude: [], include: [`${VOLUME}/*`] };
const MAX_PARENT_BYTES = 2500;
/** cap_net_bind_service=ep, and an ACL that lets user 1000 read. */
const CAPABILITY = Buffer.from("0100000200040000000000000000000000000000", "hex");
const ACL = Buffer.from(
  "0200000001000600ffffffff02000400e803000004000400ffffffff10000400ffffffff20000000ffffffff",
  "hex",
);

const bytes = (minLength: number, maxLength: number) =>
  fc.uint8Array({ min: 1, minLength, maxLength, size: "max" }).map((array) => Buffer.from(array));
const ODD_NAMES = [
  "-rf",
  " ",
  "a\nb",
  "a\u2028b",
  "*",
  "\\",
  "a",
  "a.b",
  ".wh.a",
  "PaxHeader",
  "manifest.jsonl",
  "\ufffd",
  "\ufeffa",
  "💀",
];
const names = fc
  .oneof(
    bytes(1, 8),
    bytes(250, 255),
    fc
      .oneof(fc.constantFrom(...ODD_NAMES), fc.string({ unit: "binary", minLength: 1 }))
      .map((text) => Buffer.from(text)),
  )
  .map((name) => Buffer.from(name.map((byte) => (byte === 0 || byte === 0x2f ? 0x5f : byte))));
const ids = fc.oneof(fc.constantFrom(0, 999, 1_000_680_000, 2 ** 32 - 2), fc.nat());

const entries = fc.record({
  type: fc.constantFrom("file", "directory", "symlink", "fifo", "link"),
  name: names,
  /** These two select among the earlier entries. */
  parent: fc.nat(),
  linked: fc.nat(),
  target: fc.oneof(names, bytes(1, 1000)),
  extents: fc.array(
    fc.record({ hole: fc.constantFrom(0, 1, 70_000, 300_000), data: bytes(0, 5000) }),
    { maxLength: 3 },
  ),
  mode: fc.oneof(fc.constantFrom(0, 0o4755, 0o2775, 0o1777), fc.nat(0o7777)),
  uid: ids,
  gid: ids,
  mtimeNs: fc.bigInt(-(2n ** 30n) * NS_PER_SECOND, 2n ** 33n * NS_PER_SECOND),
  xattr: fc.option(
    fc.oneof(
      fc.tuple(
        bytes(1, 20).map((name) => `user.${name.toString("latin1")}`),
        fc.uint8Array().map((value) => Buffer.from(value)),
      ),
      fc.constantFrom(
        ["security.capability", CAPABILITY],
        ["system.posix_acl_access", ACL],
        ["system.posix_acl_default", ACL],
      ),
    ),
  ),
});
type Entry = typeof entries extends fc.Arbitrary<infer T> ? T : never;

function createFile(path: Buffer, extents: Entry["extents"]): void {
  fs.writeFileSync(path, "");
  for (const { hole, data } of extents) {
    fs.appendFileSync(path, data);
    fs.truncateSync(path, fs.statSync(path).size + hole);
  }
}

function createTree(root: string, tree: readonly Entry[]): void {
  fs.mkdirSync(root, { recursive: true });
  const directories = [Buffer.from(root)];
  const files: Buffer[] = [];
  const created = new Map<Buffer, Entry>();

  for (const entry of tree) {
    const path = Buffer.concat([
      directories[entry.parent % directories.length]!,
      Buffer.from("/"),
      entry.name,
    ]);
    if (fs.lstatSync(path, { throwIfNoEntry: false })) continue;
    if (entry.type === "link") {
      if (files.length > 0) fs.linkSync(files[entry.linked % files.length]!, path);
      continue;
    }

    if (entry.type === "directory") {
      fs.mkdirSync(path);
    } else if (entry.type === "symlink") {
      fs.symlinkSync(entry.target, path);
    } else if (entry.type === "fifo") {
      createFifo(path);
    } else {
      createFile(path, entry.extents);
    }

    if (entry.type !== "directory") {
      files.push(path);
    } else if (path.length < MAX_PARENT_BYTES) {
      directories.push(path);
    }
    created.set(path, entry);
  }

  for (const [path, { type, uid, gid, mode, mtimeNs, xattr }] of created) {
    fs.lchownSync(path, uid, gid);
    if (
      xattr &&
      (type === "directory" || (type === "file" && xattr[0] !== "system.posix_acl_default"))
    ) {
      setXattr(path, xattr[0], xattr[1]);
    }
    if (type !== "symlink") fs.chmodSync(path, mode);
    setTimes(path, mtimeNs);
    assert.equal(fs.lstatSync(path, { bigint: true }).mtimeNs, mtimeNs);
  }
}

/** Returns a tree with all of its metadata, as an archive that depends on nothing else. */
function describeTree(root: string): Buffer {
  const exact = ["--format=posix", "--numeric-owner", "--xattrs", "--xattrs-include=*"];
  const reproducible = ["--sort=name", "--pax-option=exthdr.name=header,delete=atime,delete=ctime"];
  return execFileSync("tar", ["-C", root, ...exact, ...reproducible, "-cf", "-", "."], {
    maxBuffer: 2 ** 27,
    stdio: "pipe",
  });
}

function countBlocks(root: string): number {
  const lines = execFileSync("find", [root, "-type", "f", "-printf", "%b\\n"], {
    encoding: "utf8",
  }).split("\n");
  return lines.reduce((sum, blocks) => sum + Number(blocks), 0);
}

function createAgent(root: string): NodeFiles {
  const node = {
    sandbox: { isDedicated: true, init() {} },
    paths: { root, staging: join(root, ".staging") },
  };
  return new NodeFiles(node as ConstructorParameters<typeof NodeFiles>[0], {
    clock: systemClock,
    log: silentLogger,
  });
}

async function checkRoundTrip(
  dir: string,
  tree: readonly Entry[],
  hasImage: boolean,
): Promise<void> {
  const { signal } = new AbortController();
  const at = (...paths: string[]) => join(dir, ...paths);
  const save = (from: string, to: string, volumes: { directory: string; sizeBytes: number }[]) =>
    createAgent(at(from)).save(
      {
        destination: at(to),
        files: { exclude: [], include: [] },
        volumes,
        requiredDirectories: [],
      },
      signal,
    );
  createTree(at("original", VOLUME), tree);

  await save("original", "saved/nodes/cp1", []);
  await writeManifest({ directory: at("saved"), coversAttributes: true });
  assert.deepEqual(await verifyManifest({ directory: at("saved"), coversAttributes: true }), {});

  fs.writeFileSync(at("keys"), "");
  const trees = [{ path: "nodes/cp1", layers: [at("saved/nodes/cp1")], exclude: [] }];
  assert.deepEqual(
    await packArchive({ output: at("archive"), description: "{}", keys: at("keys"), trees }),
    { omitted: [] },
  );

  fs.mkdirSync(at("imported"));
  await unpackArchive({
    input: at("archive"),
    target: at("imported"),
    maxBytes: 2 ** 30,
    maxEntries: 1000,
    maxKeysBytes: 0,
  });
  assert.deepEqual(
    await verifyManifest({ directory: at("imported"), coversAttributes: false }),
    {},
  );

  const volumes = hasImage ? [{ directory: VOLUME, sizeBytes: 2 ** 24 }] : [];
  await createAgent(at("clone")).stage(
    { source: at("imported/nodes/cp1"), volumes, files: undefined },
    signal,
  );
  await replaceWithStaged(at("clone"), at("clone/.staging"), { exclude: [], include: [] });
  if (hasImage) await save("clone", "from-image", volumes);

  const restored = at(hasImage ? "from-image" : "clone", VOLUME);
  assert.ok(
    describeTree(restored).equals(describeTree(at("original", VOLUME))),
    "the trees differ",
  );
  assert.ok(
    countBlocks(restored) <= countBlocks(at("original", VOLUME)) + 8 * tree.length,
    "holes were filled",
  );

  await replaceWithStaged(at("original"), at("original/.staging"), BY_NAME);
  assert.deepEqual(fs.readdirSync(at("original", VOLUME)), [], "a restore has left old files");
}

for (const hasImage of [false, true]) {
  const skip =
    (!hasAllUsers && "needs root") ||
    (hasImage && !fs.existsSync("/dev/loop-control") && "needs loop devices");

  test(`save, export, import and restore keep any tree of files in a claim ${hasImage ? "with" : "without"} a size`, {
    skip,
  }, async () => {
    const property = fc.asyncProperty(
      fc.array(entries, { maxLength: 60, size: "max" }),
      async (tree) => {
        const dir = fs.mkdtempSync(join(tmpdir(), "flotilla-round-trip-"));
        await checkRoundTrip(dir, tree, hasImage).finally(() => execFileSync("rm", ["-rf", dir]));
      },
    );
    // Each run starts a dozen processes, so shrinking would take many minutes.
    await fc.assert(property, { numRuns: hasImage ? 4 : 12, endOnFailure: true });
  });
}
