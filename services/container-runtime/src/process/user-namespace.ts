import { writeFileSync } from "node:fs";
import { release } from "node:os";
import { criErrors } from "@flotilla/cri";
import { execute } from "@flotilla/linux/launcher/execute.ts";
import type { Step } from "@flotilla/linux/launcher/program.ts";
import { inUserNamespace } from "@flotilla/process/proc.ts";
import { NamespaceMode, type PodSandboxConfig } from "@flotilla/rpc/cri";
import { openNoSymlinks } from "./no-symlinks.ts";

/** The ID mapping of a pod's user namespace (KEP-127): IDs 0 to `length - 1` map to unprivileged node IDs starting at `first`. */
export interface IdRange {
  first: number;
  length: number;
}

const CLONE_NEWUSER = 0x10000000;
const SIGSTOP = 19;
const AT_FDCWD = -100;
const O_CLOEXEC = 0x80000;
/** Far above the descriptors that container processes may use. */
const NAMESPACE_DESCRIPTOR = 101;
const TREE_DESCRIPTOR = 102;

const call = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args });

/** Whether pods can have user namespaces. Linux 5.19 added ID-mapped overlayfs layers. */
export function supportsUserNamespaces(kernel = release()): boolean {
  const [major = 0, minor = 0] = kernel.split(".").map((part) => Number.parseInt(part, 10));
  return !inUserNamespace() && (major > 5 || (major === 5 && minor >= 19));
}

/** Returns the pod's ID mapping, or undefined without a user namespace. @throws CriError if the kubelet requests a more complex mapping */
export function idRangeOf({ linux }: PodSandboxConfig): IdRange | undefined {
  const options = linux?.securityContext?.namespaceOptions?.usernsOptions;
  if (!options || options.mode !== NamespaceMode.POD) return undefined;
  const [uids, ...others] = options.uids;
  if (!uids || others.length > 0 || uids.containerId !== 0 || JSON.stringify(options.uids) !== JSON.stringify(options.gids))
    throw criErrors.unsupported("a user namespace needs one range of ids, which begins with 0 and is the same for users and groups");
  return { first: uids.hostId, length: uids.length };
}

/** Maps a pod UID or GID to the node's. */
export const toNodeId = (range: IdRange | undefined, id: number): number => (range?.first ?? 0) + id;

/**
 * Creates a user namespace and execs the given command as its root. Another process has to write the ID maps, so the launcher stops itself
 * until then.
 */
export const createUserNamespace = (program: string, path: string): Step[] => [
  call("unshare", CLONE_NEWUSER),
  call("getpid"),
  call("kill", "@result", SIGSTOP),
  call("setgroups", 0, 0),
  call("setresgid", 0, 0, 0),
  call("setresuid", 0, 0, 0),
  ...execute(program, path),
];

/** Writes the UID and GID maps of a new user namespace. `pid` is a process in it. */
export function mapIds(pid: number, { first, length }: IdRange): void {
  for (const file of ["uid_map", "gid_map"]) writeFileSync(`/proc/${pid}/${file}`, `0 ${first} ${length}\n`);
}

/** Opens the user namespace of a process. `joinUserNamespace` needs this, since /proc may be out of reach by then. */
export const openUserNamespace = (pid: number): Step[] => [
  call("openat", AT_FDCWD, `/proc/${pid}/ns/user`, O_CLOEXEC, 0),
  call("dup3", "@result", NAMESPACE_DESCRIPTOR, O_CLOEXEC),
];

export const joinUserNamespace = call("setns", NAMESPACE_DESCRIPTOR, CLONE_NEWUSER);

const OPEN_TREE_CLONE = 1;
const AT_EMPTY_PATH = 0x1000;
const AT_RECURSIVE = 0x8000;
const MOVE_MOUNT_F_EMPTY_PATH = 4;
const MOUNT_ATTR_IDMAP = 0x100000n;

/**
 * Creates an ID-mapped mount of a file or directory at `target`, where files of the node's root belong to the pod's root, and so on. The
 * user namespace must be open.
 * @param recursive whether to include submounts
 * @param noSymlinks whether to fail if `source` contains a symlink
 */
export function idMappedMount(source: string, target: string, recursive: boolean, noSymlinks: boolean): Step[] {
  const opened = noSymlinks ? openNoSymlinks(source) : { steps: [], path: source };
  const deep = recursive ? AT_RECURSIVE : 0;
  const attributes = Buffer.alloc(32); // struct mount_attr
  attributes.writeBigUInt64LE(MOUNT_ATTR_IDMAP, 0);
  attributes.writeBigUInt64LE(BigInt(NAMESPACE_DESCRIPTOR), 24);
  return [
    ...opened.steps,
    call("open_tree", AT_FDCWD, opened.path, OPEN_TREE_CLONE | O_CLOEXEC | deep),
    call("dup3", "@result", TREE_DESCRIPTOR, O_CLOEXEC),
    call("mount_setattr", TREE_DESCRIPTOR, "", AT_EMPTY_PATH | deep, attributes, attributes.length),
    call("move_mount", TREE_DESCRIPTOR, "", AT_FDCWD, target, MOVE_MOUNT_F_EMPTY_PATH),
  ];
}
