import { writeFileSync } from "node:fs";
import { release } from "node:os";
import { criErrors } from "@flotilla/cri";
import { execute } from "@flotilla/linux/launcher/execute.ts";
import type { Step } from "@flotilla/linux/launcher/program.ts";
import { inUserNamespace } from "@flotilla/process/proc.ts";
import { NamespaceMode, type PodSandboxConfig } from "@flotilla/rpc/cri";
import { openWithoutLinks } from "./without-links.ts";

/**
 * The users and groups of a pod with its own user namespace (KEP-127). Its user 0 is the machine's user `first`, which has no rights
 * on the machine, and so on for `length` users.
 */
export interface IdRange {
  first: number;
  length: number;
}

const CLONE_NEWUSER = 0x10000000;
const SIGSTOP = 19;
const AT_FDCWD = -100;
const O_CLOEXEC = 0x80000;
/** Far above the descriptors that programs of containers may use. */
const NAMESPACE_DESCRIPTOR = 101;
const TREE_DESCRIPTOR = 102;

const call = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args });

/** Whether pods can have their own user namespace. Linux 5.19 and later can show the layers of an image as files of other users. */
export function supportsUserNamespaces(kernel = release()): boolean {
  const [major = 0, minor = 0] = kernel.split(".").map((part) => Number.parseInt(part, 10));
  return !inUserNamespace() && (major > 5 || (major === 5 && minor >= 19));
}

/** Returns the pod's own users, or undefined if it has the machine's. @throws CriError if the kubelet asks for a more complicated mapping */
export function idRangeOf({ linux }: PodSandboxConfig): IdRange | undefined {
  const options = linux?.securityContext?.namespaceOptions?.usernsOptions;
  if (!options || options.mode !== NamespaceMode.POD) return undefined;
  const [uids, ...others] = options.uids;
  if (!uids || others.length > 0 || uids.containerId !== 0 || JSON.stringify(options.uids) !== JSON.stringify(options.gids))
    throw criErrors.unsupported("a user namespace needs one range of ids, which begins with 0 and is the same for users and groups");
  return { first: uids.hostId, length: uids.length };
}

/** Returns the machine's number of a user or group in the pod. */
export const machineId = (range: IdRange | undefined, id: number): number => (range?.first ?? 0) + id;

/**
 * Creates a user namespace, and becomes the given command as its root. Somebody else has to say which users it has, so the program
 * stops itself until then.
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

/** Gives a new user namespace its users. `pid` is a process in it. */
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
 * Mounts a file or folder a second time at `target`, where the files of the machine's user 0 belong to the pod's user 0, and so on. The
 * user namespace must be open.
 * @param withMounts whether to include what is mounted inside of the folder
 * @param withoutLinks whether this fails if `source` leads through a link
 */
export function mountForPod(source: string, target: string, withMounts: boolean, withoutLinks: boolean): Step[] {
  const opened = withoutLinks ? openWithoutLinks(source) : { steps: [], path: source };
  const deep = withMounts ? AT_RECURSIVE : 0;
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
