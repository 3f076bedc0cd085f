// Corrupts or truncates the files of a volume, like Jepsen's bitflip and truncate-file nemeses.
import * as fs from "node:fs";
import { posix } from "node:path";
import { type Random, randomInt, seededRandom, unlessErrorCode } from "@flotilla/base";
import { type ByteString, openBeneath, pathOfDescriptor, toUtf8 } from "@flotilla/linux/beneath.ts";
import { openWithoutSymlinks } from "@flotilla/linux/mounts.ts";
import type { FileDamage } from "@flotilla/rpc/control";
import type { DamageTask } from "@flotilla/rpc/control/agent";
import type { RunningFault } from "../agent.ts";
import { glob } from "../glob.ts";

/** The limits of a search for files, which bound how long the agent's other faults have to wait. */
const MAX_ENTRIES = 100_000;
const MAX_FILES = 1000;
/** How many files the effect names. */
const MAX_NAMED = 3;
/**
 * The errors for which a path is skipped: the pod has deleted or replaced it, or it is another
 * mount.
 */
const SKIPPED = ["ENOENT", "ENOTDIR", "ELOOP", "EXDEV"];

/**
 * Damages files. It only changes regular files in the volume, whatever its symlinks point to.
 * @throws Error if no file matches, or too many do
 */
export async function startDamageFault(
  _: unknown,
  { directory, volumePath, damage }: DamageTask,
): Promise<RunningFault> {
  if (!damage) throw new Error("the task has no damage");
  const random = seededRandom(damage.seed);
  const inContainer = (path: ByteString) => posix.join(volumePath, toUtf8(path));
  const matches = glob(damage.path);

  const root = openWithoutSymlinks(directory);
  try {
    const isNotEmpty = (path: ByteString) => withFile(root, path, (_, size) => size > 0);
    const found = listFiles(root).filter((path) => matches(inContainer(path)) && isNotEmpty(path));
    if (found.length === 0) throw new Error(`no file with any data matches ${damage.path}`);

    const count = Math.ceil((found.length * damage.percent) / 100);
    if (count > MAX_FILES) {
      throw new Error(
        `${count} files would be changed, but the limit is ${MAX_FILES}; narrow path, or lower percent`,
      );
    }
    const chosen = Array.from({ length: count }).flatMap(() =>
      found.splice(randomInt(random, found.length), 1),
    );

    const changed = chosen
      .sort()
      .map((path) => {
        const what = withFile(root, path, (file, size) => change(file, size, damage, random));
        return what ? `${inContainer(path)} ${what}` : undefined;
      })
      .filter((text) => text !== undefined);
    const others = changed.length > MAX_NAMED ? ` and ${changed.length - MAX_NAMED} more` : "";
    const verb = damage.truncate ? "truncated" : "corrupted";
    const text = `${verb} ${changed.slice(0, MAX_NAMED).join(", ") || "no file"}${others}`;
    return { effect: () => ({ hits: changed.length, text }), stop: async () => {} };
  } finally {
    fs.closeSync(root);
  }
}

/** Returns the paths of all regular files, sorted so that a seed chooses the same ones. */
function listFiles(root: number): ByteString[] {
  const files: ByteString[] = [];
  const directories = ["."];
  for (const directory of directories) {
    const entries = withPath(root, directory, (fd) =>
      fs.readdirSync(pathOfDescriptor(fd), { withFileTypes: true, encoding: "latin1" }),
    );
    for (const entry of entries ?? []) {
      if (entry.isDirectory()) directories.push(posix.join(directory, entry.name));
      if (entry.isFile()) files.push(posix.join(directory, entry.name));
    }
    if (files.length + directories.length > MAX_ENTRIES) {
      throw new Error(`the volume has more than ${MAX_ENTRIES} files`);
    }
  }
  return files.sort();
}

function withPath<T>(root: number, path: ByteString, use: (fd: number) => T): T | undefined {
  return unlessErrorCode(SKIPPED, () => {
    const fd = openBeneath(root, path);
    try {
      return use(fd);
    } finally {
      fs.closeSync(fd);
    }
  });
}

/** Calls `use` with a path that leads to the file, if it is still a regular one. */
const withFile = <T>(
  root: number,
  path: ByteString,
  use: (file: string, size: number) => T,
): T | undefined =>
  withPath(root, path, (fd) => {
    const stats = fs.fstatSync(fd);
    return stats.isFile() ? use(pathOfDescriptor(fd), stats.size) : undefined;
  });

/** Damages a file durably, so that a power failure doesn't revert it. Returns what it has done. */
function change(
  file: string,
  size: number,
  { truncate, bytes }: FileDamage,
  random: Random,
): string | undefined {
  const count = Math.min(bytes, size);
  if (count === 0) return undefined;
  // Without O_NONBLOCK, a pod could block this process by holding a lease on the file.
  const fd = fs.openSync(file, fs.constants.O_RDWR | fs.constants.O_NONBLOCK);
  try {
    if (truncate) {
      fs.ftruncateSync(fd, size - count);
    } else {
      flipBits(fd, size, count, random);
    }
    fs.fdatasyncSync(fd);
  } finally {
    fs.closeSync(fd);
  }
  return truncate ? `from ${size} to ${size - count} bytes` : `in ${count} of ${size} bytes`;
}

/** Flips one bit in each of `count` equal parts of the file, so that no flip reverts another. */
function flipBits(fd: number, size: number, count: number, random: Random): void {
  const byte = Buffer.alloc(1);
  const getStart = (part: number) => Math.floor((part * size) / count);
  for (let part = 0; part < count; part++) {
    const position = getStart(part) + randomInt(random, getStart(part + 1) - getStart(part));
    // The pod has truncated the file meanwhile.
    if (fs.readSync(fd, byte, 0, 1, position) === 0) return;
    byte.writeUInt8(byte.readUInt8() ^ (1 << randomInt(random, 8)));
    fs.writeSync(fd, byte, 0, 1, position);
  }
}
