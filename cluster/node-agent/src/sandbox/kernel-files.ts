// A node's /dev, /proc and /sys. Nodes share the host's kernel, so what would change it for all of
// them is missing or read-only. Functions that take `Trees` run on the host, and the others in the
// node's root.

import { randomUUID } from "node:crypto";
import {
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";
import { listKernelSettings } from "@flotilla/linux/kernel-settings.ts";
import { bindMount, MS, mount, remountReadOnly } from "@flotilla/linux/mounts.ts";
import { mknod } from "@flotilla/linux/syscalls.ts";
import { makeNodeDirectory } from "@flotilla/supervisor";
import { attach, type Tree, type Trees } from "./trees.ts";

const RESTRICTED = MS.NOSUID | MS.NODEV | MS.NOEXEC;
const CGROUPS = "/sys/fs/cgroup";

/**
 * The character devices of every node, with their major and minor numbers. See the kernel's
 * Documentation/admin-guide/devices.txt.
 */
export const DEVICES: Record<string, [number, number]> = {
  "/dev/null": [1, 3],
  "/dev/zero": [1, 5],
  "/dev/full": [1, 7],
  "/dev/random": [1, 8],
  "/dev/urandom": [1, 9],
  "/dev/kmsg": [1, 11],
  "/dev/tty": [5, 0],
  "/dev/net/tun": [10, 200],
  "/dev/fuse": [10, 229],
};
const DEVICE_LINKS = {
  "/dev/fd": "/proc/self/fd",
  "/dev/stdin": "/proc/self/fd/0",
  "/dev/stdout": "/proc/self/fd/1",
  "/dev/stderr": "/proc/self/fd/2",
  "/dev/ptmx": "pts/ptmx",
};

/** Clones the host's device files for a node in a user namespace, which can't create its own. */
export const cloneDevices = (trees: Trees): Tree[] =>
  Object.keys(DEVICES)
    .filter(existsSync)
    .map((path) => trees.clone(path, path));

/**
 * Mounts and populates the node's /dev.
 * @param cloned the result of `cloneDevices`, if device files can't be created
 */
export function mountDev(cloned: readonly Tree[] | undefined): void {
  const mountNew = (type: string, target: string, flags: number, options: string) => {
    mkdirSync(target, { recursive: true });
    mount(type, target, type, flags, options);
  };
  mountNew("tmpfs", "/dev", MS.NOSUID, "mode=755");
  mountNew("devpts", "/dev/pts", MS.NOSUID | MS.NOEXEC, "newinstance,ptmxmode=0666,mode=0620");
  mountNew("tmpfs", "/dev/shm", MS.NOSUID | MS.NODEV, "mode=1777");
  for (const [path, target] of Object.entries(DEVICE_LINKS)) symlinkSync(target, path);

  if (cloned) {
    for (const tree of cloned) attach(tree);
    return;
  }
  for (const [path, [major, minor]] of Object.entries(DEVICES)) {
    mkdirSync(dirname(path), { recursive: true });
    mknod(path, constants.S_IFCHR, major, minor);
    chmodSync(path, path === "/dev/kmsg" ? 0o644 : 0o666);
  }
}

/**
 * Returns a read-only /sys with the node's network interfaces.
 * @param writableCgroup is created in every hierarchy
 */
export function cloneSys(trees: Trees, root: string, writableCgroup: string): Tree[] {
  const sys = join(root, "sys");
  makeNodeDirectory(root, sys);
  try {
    mount("sysfs", sys, "sysfs", RESTRICTED | MS.RDONLY);
  } catch (error) {
    // A user namespace gets no new one if parts of the host's are hidden.
    if (!hasErrorCode(error, "EPERM")) throw error;
    bindMount("/sys", sys, { recursive: true });
  }

  const writable = listHierarchies()
    .map((hierarchy) => join(hierarchy, writableCgroup))
    .filter((path) => {
      unlessErrorCode(["EACCES", "EPERM", "EROFS", "ENOENT"], () =>
        mkdirSync(path, { recursive: true }),
      );
      return existsSync(path);
    });
  return [
    trees.clone(sys, "/sys", { readOnly: true }),
    ...(existsSync(CGROUPS) ? [trees.clone(CGROUPS, CGROUPS, { readOnly: true })] : []),
    ...writable.map((path) => trees.clone(path, path)),
  ];
}

function listHierarchies(): string[] {
  const entries = unlessErrorCode(["ENOENT"], () => readdirSync(CGROUPS, { withFileTypes: true }));
  if (entries?.some(({ name }) => name === "cgroup.controllers")) return [CGROUPS];
  return (entries ?? [])
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(CGROUPS, name));
}

export function protectProc(): void {
  for (const path of listKernelSettings()) bindReadOnly(path, path);
}

/**
 * Gives the node its own IDs, of which the boot ID is new at each boot, and hides the host's swap
 * space.
 * @param directory where to keep the files
 */
export function mountIdentity(directory: string): void {
  const machineId = unlessErrorCode(["ENOENT"], () => readFileSync("/etc/machine-id", "utf8"));
  const files = {
    "/proc/sys/kernel/random/boot_id": `${randomUUID()}\n`,
    "/sys/class/dmi/id/product_uuid": machineId?.replace(
      /^(.{8})(.{4})(.{4})(.{4})/,
      "$1-$2-$3-$4-",
    ),
    "/proc/swaps": "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n",
  };
  for (const [target, text = ""] of Object.entries(files)) {
    if (!existsSync(target)) continue;
    const source = join(directory, `.${target.split("/").at(-1)}`);
    writeFileSync(source, text);
    bindReadOnly(source, target);
  }
}

function bindReadOnly(source: string, target: string): void {
  mount(source, target, "", MS.BIND | MS.REC);
  remountReadOnly(target);
}
