import { systemCalls } from "@flotilla/linux/launcher/system-calls.ts";
import { ALLOW, type Condition, errno, type FilterPlan, type Rule } from "./filter.ts";

/**
 * System calls that a container may only use with one of these capabilities. The effect is that of Docker's default profile, which
 * lists the allowed calls instead (https://docs.docker.com/engine/security/seccomp).
 */
const SYSCALLS_BY_CAPABILITY: Record<string, string> = {
  sys_admin:
    "bpf fanotify_init fsconfig fsmount fsopen fspick lookup_dcookie mount mount_setattr move_mount open_tree perf_event_open quotactl quotactl_fd setdomainname sethostname setns syslog umount2 unshare",
  bpf: "bpf",
  dac_read_search: "open_by_handle_at",
  perfmon: "perf_event_open",
  sys_boot: "reboot",
  sys_chroot: "chroot",
  sys_module: "delete_module finit_module init_module",
  sys_nice: "get_mempolicy mbind set_mempolicy set_mempolicy_home_node",
  sys_pacct: "acct",
  sys_ptrace: "kcmp pidfd_getfd process_madvise process_vm_readv process_vm_writev",
  sys_rawio: "ioperm iopl",
  sys_time: "clock_settime settimeofday",
  sys_tty_config: "vhangup",
  syslog: "syslog",
};

/** System calls that no container may use: they are obsolete, or kernel objects that they reach aren't separate for containers. */
const NEVER =
  "_sysctl add_key create_module get_kernel_syms io_uring_enter io_uring_register io_uring_setup kexec_file_load kexec_load keyctl migrate_pages move_pages nfsservctl pivot_root query_module request_key swapoff swapon sysfs uselib userfaultfd ustat vserver";

const EPERM = 1;
const ENOSYS = 38;
const ALL_BITS = 0xffffffffffffffffn;
/** The flags of clone(2) that create namespaces. */
const NEW_NAMESPACES = 0x7e020000n;
/** Harmless values of personality(2): none, 32-bit uname, and the legacy address space layout. */
const PERSONALITIES = [0x0n, 0x8n, 0x20000n, 0x20008n, 0xffffffffn];
const AF_VSOCK = 40n;

/** Returns the profile RuntimeDefault for a container with these capabilities, named as in setpriv(1). */
export function defaultProfile(arch: "x64" | "arm64", capabilities: readonly string[]): FilterPlan {
  const numbers = systemCalls(arch);
  const allowed = new Set(capabilities.flatMap((name) => SYSCALLS_BY_CAPABILITY[name]?.split(" ") ?? []));
  const denied = new Set([...Object.values(SYSCALLS_BY_CAPABILITY).flatMap((names) => names.split(" ")), ...NEVER.split(" ")]);
  const rule = (name: string, action: number, ...conditions: Condition[]): Rule[] => {
    const number = numbers.get(name);
    return number === undefined ? [] : [{ number, action, conditions }];
  };
  const first = (comparison: "EQ" | "NE", value: bigint, mask = ALL_BITS): Condition => ({ index: 0, comparison, value, mask });
  const isolated = allowed.has("unshare")
    ? []
    : // The flags of clone3 are in memory, which a filter can't read. After ENOSYS, libraries use clone.
      [...rule("clone", errno(EPERM), first("NE", 0n, NEW_NAMESPACES)), ...rule("clone3", errno(ENOSYS))];
  return {
    rules: [
      ...[...denied].filter((name) => !allowed.has(name)).flatMap((name) => rule(name, errno(EPERM))),
      ...isolated,
      ...PERSONALITIES.flatMap((value) => rule("personality", ALLOW, first("EQ", value))),
      ...rule("personality", errno(EPERM)),
      ...rule("socket", errno(EPERM), first("EQ", AF_VSOCK)),
    ],
    defaultAction: ALLOW,
    highest: Math.max(...numbers.values()),
  };
}
