// Requires: linux
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Exec } from "../exec.ts";
import { expandDisk, mountDisk, mountLocal } from "./local.ts";

const volume = { path: "/dev/disk", fsType: undefined, readOnly: false, mountOptions: [] };

/**
 * Fakes the commands for a disk with this content. Records all commands except those that only
 * inspect the disk.
 */
function disk(content: string | Error) {
  const commands: string[] = [];
  const exec: Exec = async (command, args) => {
    if (command !== "wipefs") commands.push([command, ...args].join(" "));
    if (command.startsWith("mkfs")) content = "ext4";
    if (content instanceof Error) throw content;
    return content;
  };
  return { commands, exec };
}

test("an empty disk is formatted once, even if two pods start at the same time", async () => {
  const { commands, exec } = disk("");
  await Promise.all(["/a", "/b"].map((target) => mountDisk(exec, volume, target)));
  assert.deepEqual(commands, [
    "mkfs.ext4 -F -m0 /dev/disk",
    "mount -t ext4 -o defaults /dev/disk /a",
    "mount -t ext4 -o defaults /dev/disk /b",
  ]);
});

test("a disk isn't formatted if it has content, can't be read, or is only for reading", async () => {
  const used = disk("disk 0x0 xfs");
  const broken = disk(new Error("no such device"));
  const empty = disk("");
  await mountDisk(used.exec, { ...volume, fsType: "xfs", mountOptions: ["noatime"] }, "/a");
  await assert.rejects(
    mountDisk(broken.exec, volume, "/a"),
    /failed to mount device \/dev\/disk .* no such device/,
  );
  await assert.rejects(
    mountDisk(empty.exec, { ...volume, readOnly: true }, "/a"),
    /cannot mount unformatted disk/,
  );
  assert.deepEqual(
    [...used.commands, ...broken.commands, ...empty.commands],
    ["mount -t xfs -o noatime,defaults /dev/disk /a"],
  );
});

test("a directory is only mounted if the volume has mount options, and a file is rejected", async (t) => {
  const path = mkdtempSync(join(tmpdir(), "flotilla-local-"));
  t.after(() => rmSync(path, { recursive: true }));
  const { commands, exec } = disk("");
  const target = join(path, "target");
  assert.equal(await mountLocal(exec, { ...volume, path }, target), path);
  assert.equal(
    await mountLocal(exec, { ...volume, path, mountOptions: ["noexec"] }, target),
    target,
  );
  assert.deepEqual(commands, [`mount -o bind,noexec ${path} ${target}`]);
  await assert.rejects(
    mountLocal(exec, { ...volume, path: "/dev/null" }, target),
    /only directory and block device/,
  );
});

test("each file system is resized with its own tool", async () => {
  const { commands, exec } = disk("");
  for (const fsType of [undefined, "ext3", "xfs", "btrfs"]) {
    await expandDisk(exec, { ...volume, fsType }, "/a");
  }
  assert.deepEqual(commands, [
    "resize2fs /dev/disk",
    "resize2fs /dev/disk",
    "xfs_growfs -d /a",
    "btrfs filesystem resize max /a",
  ]);
  await assert.rejects(
    expandDisk(exec, { ...volume, fsType: "vfat" }, "/a"),
    /resize of format vfat is not supported/,
  );
});
