import { criErrors } from "@flotilla/cri";
import { ALLOWED_SYSCALLS } from "./allowed-syscalls.ts";
import type { Seccomp, SeccompRule } from "./types.ts";

/** System calls that a container may only use with one of these capabilities. */
const SYSCALLS_BY_CAPABILITY: Record<string, string> = {
  sys_admin:
    "bpf clone clone3 fanotify_init fsconfig fsmount fsopen fspick lookup_dcookie mount mount_setattr move_mount open_tree perf_event_open quotactl quotactl_fd setdomainname sethostname setns syslog umount umount2 unshare",
  bpf: "bpf",
  dac_read_search: "open_by_handle_at",
  perfmon: "perf_event_open",
  sys_boot: "reboot",
  sys_chroot: "chroot",
  sys_module: "delete_module finit_module init_module",
  sys_nice: "get_mempolicy mbind set_mempolicy set_mempolicy_home_node",
  sys_pacct: "acct",
  sys_ptrace: "kcmp pidfd_getfd process_madvise",
  sys_rawio: "ioperm iopl",
  sys_time: "clock_settime clock_settime64 settimeofday stime",
  sys_tty_config: "vhangup",
  syslog: "syslog",
};

const ARCHITECTURES: Record<string, { seccomp: string[]; names: string[] }> = {
  x64: {
    seccomp: ["SCMP_ARCH_X86_64", "SCMP_ARCH_X86", "SCMP_ARCH_X32"],
    names: ["amd64", "x86_64"],
  },
  arm64: { seccomp: ["SCMP_ARCH_AARCH64", "SCMP_ARCH_ARM"], names: ["arm64", "aarch64"] },
};

const ALLOW = "SCMP_ACT_ALLOW";
const ERRNO = "SCMP_ACT_ERRNO";
const ENOSYS = 38;
/** The flags of clone(2) that create namespaces. */
const NEW_NAMESPACES = 0x7e020000;
/** Harmless values of personality(2): none, 32-bit uname, and the legacy address space layout. */
const PERSONALITIES = [0x0, 0x8, 0x20000, 0x20008, 0xffffffff];
const AF_VSOCK = 40;

/**
 * Returns the profile RuntimeDefault. Like containerd's (contrib/seccomp), it lists the allowed
 * calls, and all others fail with EPERM.
 * @param arch as in `process.arch`
 * @param capabilities the container's, in lower case and without "CAP_"
 */
export function defaultProfile(arch: string, capabilities: readonly string[]): Seccomp {
  const granted = capabilities.flatMap((name) => SYSCALLS_BY_CAPABILITY[name]?.split(" ") ?? []);
  const allowIf = (name: string, op: string, value: number): SeccompRule => ({
    names: [name],
    action: ALLOW,
    args: [{ index: 0, value, valueTwo: 0, op: `SCMP_CMP_${op}` }],
  });
  // The flags of clone3 are in memory, which a filter can't read. After ENOSYS, libraries use
  // clone.
  const noNamespaces = [
    allowIf("clone", "MASKED_EQ", NEW_NAMESPACES),
    { names: ["clone3"], action: ERRNO, errnoRet: ENOSYS },
  ];
  return {
    defaultAction: ERRNO,
    architectures: ARCHITECTURES[arch]?.seccomp ?? [],
    syscalls: [
      { names: [...new Set([...ALLOWED_SYSCALLS, ...granted])], action: ALLOW },
      ...PERSONALITIES.map((value) => allowIf("personality", "EQ", value)),
      allowIf("socket", "NE", AF_VSOCK),
      ...(granted.includes("clone") ? [] : noNamespaces),
    ],
  };
}

/** A profile file: linux.seccomp of the OCI runtime specification, with Docker's extensions. */
interface ProfileFile extends Omit<Seccomp, "syscalls"> {
  syscalls?: (Partial<SeccompRule> & {
    action: string;
    name?: string;
    includes?: Conditions;
    excludes?: Conditions;
  })[];
}

interface Conditions {
  caps?: string[];
  arches?: string[];
}

/**
 * Parses the file of a Localhost profile, and keeps the rules that apply to this architecture and
 * these capabilities.
 * @throws CriError if the profile can't be applied as written
 */
export function fileProfile(
  arch: string,
  path: string,
  text: string,
  capabilities: readonly string[],
): Seccomp {
  const invalid = (why: string) =>
    criErrors.invalid(`cannot load seccomp profile "${path}": ${why}`);

  let profile: ProfileFile;
  try {
    profile = JSON.parse(text);
  } catch (error) {
    throw invalid((error as Error).message);
  }

  const { defaultAction, defaultErrnoRet, architectures, flags, syscalls = [] } = profile;
  if ([defaultAction, ...syscalls.map(({ action }) => action)].includes("SCMP_ACT_NOTIFY")) {
    throw invalid("the action SCMP_ACT_NOTIFY is not supported");
  }

  const has = (name: string) => capabilities.includes(name.toLowerCase().replace(/^cap_/, ""));
  const isCurrent = (name: string) => ARCHITECTURES[arch]?.names.includes(name) ?? false;
  const isIncluded = ({ caps = [], arches = [] }: Conditions = {}) =>
    caps.every(has) && (arches.length === 0 || arches.some(isCurrent));
  const isExcluded = ({ caps = [], arches = [] }: Conditions = {}) =>
    caps.some(has) || arches.some(isCurrent);

  const rules = syscalls
    .filter(({ includes, excludes }) => isIncluded(includes) && !isExcluded(excludes))
    .map(({ names = [], name, action, errnoRet, args }) => ({
      names: name ? [...names, name] : names,
      action,
      errnoRet,
      args: args ?? [],
    }));
  return { defaultAction, defaultErrnoRet, architectures, flags, syscalls: rules };
}
