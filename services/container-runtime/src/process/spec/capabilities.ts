import type { Capability } from "@flotilla/rpc/cri";

/** All capabilities in the order of their numbers (capabilities(7)). */
export const ALL = [
  "chown", "dac_override", "dac_read_search", "fowner", "fsetid", "kill", "setgid", "setuid", "setpcap", "linux_immutable",
  "net_bind_service", "net_broadcast", "net_admin", "net_raw", "ipc_lock", "ipc_owner", "sys_module", "sys_rawio", "sys_chroot",
  "sys_ptrace", "sys_pacct", "sys_admin", "sys_boot", "sys_nice", "sys_resource", "sys_time", "sys_tty_config", "mknod", "lease",
  "audit_write", "audit_control", "setfcap", "mac_override", "mac_admin", "syslog", "wake_alarm", "block_suspend", "audit_read",
  "perfmon", "bpf", "checkpoint_restore",
]; // biome-ignore format: a table

/** The default capabilities of a container, the same as Docker's and containerd's. */
const DEFAULT = [
  "chown", "dac_override", "fowner", "fsetid", "kill", "setgid", "setuid", "setpcap",
  "net_bind_service", "net_raw", "sys_chroot", "mknod", "audit_write", "setfcap",
]; // biome-ignore format: a table

/** Returns the names of a container's capabilities, in lower case and without "CAP_". */
export function capabilitySet(requested: Capability | undefined): string[] {
  const names = (list: string[]) => list.map((name) => name.toLowerCase().replace(/^cap_/, ""));
  const add = names(requested?.addCapabilities ?? []);
  const drop = names(requested?.dropCapabilities ?? []);
  // As in containerd, what is dropped wins, except that single capabilities can be added after
  // dropping ALL.
  const set = new Set([
    ...(drop.includes("all") ? [] : add.includes("all") ? ALL : DEFAULT),
    ...add,
  ]);
  for (const name of drop) set.delete(name);
  return [...set].filter((name) => ALL.includes(name));
}

/**
 * Returns the capabilities in this process's bounding set.
 * @param status the text of /proc/self/status
 */
export function boundingSet(status: string): string[] {
  const bits = BigInt(`0x${/^CapBnd:\s*(\w+)$/m.exec(status)?.[1] ?? "0"}`);
  return ALL.filter((_, number) => (bits >> BigInt(number)) & 1n);
}
