import { type Step, text } from "@flotilla/linux/launcher/program.ts";
import { capabilityBits, otherCapabilities } from "./capabilities.ts";
import { joinUserNamespace } from "./user-namespace.ts";

/** The identity and privileges of a container's processes. */
export interface Confinement {
  workdir: string;
  /** Whether descriptor 0 is a terminal. It is given to the user, who may open it again as /dev/stdout. */
  terminal: boolean;
  uid: number;
  gid: number;
  /** The supplementary groups. Undefined if they stay as they are, because a user namespace may not allow changes. */
  groups: readonly number[] | undefined;
  /** The names of the capabilities. Undefined if the container is privileged and keeps all. */
  capabilities: readonly string[] | undefined;
  noNewPrivileges: boolean;
  /** The filter for system calls, or undefined if all are allowed. */
  filter: Uint8Array | undefined;
}

const CLONE_NEWNS = 0x20000;
const AT_FDCWD = -100;
const O_CLOEXEC = 0x80000;
const O_PATH = 0x200000;
const ROOT_DESCRIPTOR = 100;
const F_SETFD = 2;
const FD_CLOEXEC = 1;
const PR = { CAPBSET_DROP: 24, SET_NO_NEW_PRIVS: 38, CAP_AMBIENT: 47, CAP_AMBIENT_CLEAR_ALL: 4 } as const;
const SECCOMP_SET_MODE_FILTER = 1;
const CAPABILITY_VERSION_3 = 0x20080522;

const call = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args });
const tryCall = (name: string, ...args: Step["arguments"]): Step => ({ call: name, arguments: args, mayFail: true });

/** The descriptor on which a container's start is reported. The kernel closes it when the container's command begins. */
export const closeReport = (descriptor: number): Step => call("fcntl", descriptor, F_SETFD, FD_CLOEXEC);

/**
 * Joins the pod's user namespace, after which the process has no privileges on the node. Its mounts then belong to that namespace, so that
 * containers with CAP_SYS_ADMIN can add more.
 * @param terminalOwner the node UID that gets the terminal on fd 0, if there is one
 */
export const becomePodUser = (terminalOwner: number | undefined): Step[] => [
  ...(terminalOwner === undefined ? [] : [tryCall("fchown", 0, terminalOwner, -1)]),
  joinUserNamespace,
];

export const unshareMounts = (): Step => call("unshare", CLONE_NEWNS);

/** Switches the user without further confinement, as the cluster's components do. */
export const becomeUser = ({ uid, gid, groups }: { uid: number; gid: number; groups: readonly number[] }): Step[] => [
  call("setgroups", groups.length, Buffer.from(Uint32Array.from(groups).buffer)),
  call("setresgid", gid, gid, gid),
  call("setresuid", uid, uid, uid),
];

export const setNoNewPrivileges = call("prctl", PR.SET_NO_NEW_PRIVS, 1, 0, 0, 0);

/** Joins the mounts and the root of a running container. `pid` is one of its processes. */
export function joinRoot(pid: number): Step[] {
  return [
    call("openat", AT_FDCWD, `/proc/${pid}/root`, O_PATH | O_CLOEXEC, 0),
    call("dup3", "@result", ROOT_DESCRIPTOR, O_CLOEXEC),
    call("openat", AT_FDCWD, `/proc/${pid}/ns/mnt`, O_CLOEXEC, 0),
    call("setns", "@result", CLONE_NEWNS),
    call("fchdir", ROOT_DESCRIPTOR),
    call("chroot", "."),
  ];
}

/** More descriptors than a shell leaves open. */
const INHERITED_MAX = 16;
const LAST_DESCRIPTOR = 0xffffffff;

/**
 * Closes the descriptors that the given steps have opened or the runtime has inherited. Otherwise a pod could use /proc/self/fd/N as its
 * working directory to reach the node's files (CVE-2024-21626).
 */
export function closeOpened(steps: readonly Step[]): Step[] {
  const chosen = steps.filter(({ call }) => call === "dup3").map((step) => step.arguments[1] as number);
  // The kernel always gives out the lowest free number. Those up to 3 are the standard streams and the report.
  const count = steps.filter(({ call }) => call.startsWith("open")).length + INHERITED_MAX;
  const lowest = Array.from({ length: count }, (_, i) => 4 + i);
  const each = [...new Set([...lowest, ...chosen])].map((descriptor) => tryCall("close", descriptor));
  return [tryCall("close_range", 4, LAST_DESCRIPTOR, 0), ...each]; // the single calls are for kernels before 5.9
}

/** Drops all privileges that the container doesn't have, in the order that the kernel requires. */
export function confine({ workdir, terminal, uid, gid, groups, capabilities, noNewPrivileges, filter }: Confinement): Step[] {
  const install = filter ? [call("seccomp", SECCOMP_SET_MODE_FILTER, 0, { filter })] : [];
  const header = Buffer.from(Uint32Array.of(CAPABILITY_VERSION_3, 0).buffer);
  return [
    call("chdir", text(workdir)),
    // Without no_new_privs, only a process with CAP_SYS_ADMIN may install a filter.
    ...(noNewPrivileges ? [] : install),
    // Older kernels don't know the newest capabilities.
    ...(capabilities ? otherCapabilities(capabilities).map((number) => tryCall("prctl", PR.CAPBSET_DROP, number, 0, 0, 0)) : []),
    tryCall("prctl", PR.CAP_AMBIENT, PR.CAP_AMBIENT_CLEAR_ALL, 0, 0, 0),
    ...(terminal ? [tryCall("fchown", 0, uid, -1)] : []),
    ...(groups ? [call("setgroups", groups.length, Buffer.from(Uint32Array.from(groups).buffer))] : []),
    call("setresgid", gid, gid, gid),
    call("setresuid", uid, uid, uid),
    ...(capabilities ? [call("capset", header, capabilityData(uid === 0 ? capabilityBits(capabilities) : 0n))] : []),
    ...(noNewPrivileges ? [setNoNewPrivileges, ...install] : []),
  ];
}

/** Returns two structs cap_user_data, each with 32 bits of the effective, permitted and inheritable set. No capability is inheritable. */
function capabilityData(bits: bigint): Buffer {
  const low = Number(bits & 0xffffffffn);
  const high = Number(bits >> 32n);
  return Buffer.from(Uint32Array.of(low, low, 0, high, high, 0).buffer);
}
