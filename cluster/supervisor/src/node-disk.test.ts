import assert from "node:assert/strict";
import {
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  realpathSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { replaceFile } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { eventually } from "@flotilla/testing";
import { NodeDisk } from "./node-disk.ts";

const skip =
  process.getuid?.() === 0 && existsSync("/dev/loop-control")
    ? false
    : "needs root and loop devices";

async function mountedDisk(t: TestContext) {
  const parent = realpathSync(mkdtempSync(join(tmpdir(), "flotilla-disk-")));
  const image = join(parent, "disk.img");
  const root = join(parent, "node");
  const disk = new NodeDisk(image, root, silentLogger);
  t.after(async () => {
    await disk.remove();
    rmSync(parent, { recursive: true });
  });
  assert.equal(disk.state, "missing");
  await disk.create(16 * 2 ** 20);
  await disk.mount();
  return { disk, image, root };
}

test("a power failure loses exactly the unsynced writes, even if a process still has a file open", {
  skip,
}, async (t) => {
  const { disk, image, root } = await mountedDisk(t);
  replaceFile(join(root, "synced"), "kept");
  const stale = openSync(join(root, "synced"), "r");
  writeFileSync(join(root, "unsynced"), "lost");
  disk.cutPower();
  assert.equal(disk.state, "failed");
  await disk.remount();
  assert.equal(readFileSync(join(root, "synced"), "utf8"), "kept");
  assert.equal(
    existsSync(join(root, "unsynced")) ? readFileSync(join(root, "unsynced"), "utf8") : "",
    "",
  );

  writeFileSync(join(root, "later"), "kept");
  await disk.sync();
  // This releases the old file system, which must not write to the image any more.
  closeSync(stale);
  await run(["umount", root]);
  // detaches the copies in mount namespaces that other tests have created meanwhile
  rmdirSync(root);
  await eventually(
    "the loop devices are free",
    async () => (await run(["losetup", "--associated", image])) === "",
  );
  await run(["e2fsck", "-f", "-n", image]);
  await disk.mount();
  assert.equal(readFileSync(join(root, "later"), "utf8"), "kept");
});

test("another file system on a node's directory is neither shut down nor unmounted", {
  skip,
}, async (t) => {
  const { disk: foreign, image, root } = await mountedDisk(t);
  const disk = new NodeDisk(`${image}.other`, root, silentLogger);
  disk.cutPower();
  await disk.remove();
  assert.equal(foreign.state, "mounted");
});
