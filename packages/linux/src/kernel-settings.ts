import { existsSync, readdirSync } from "node:fs";

/**
 * Returns the paths in /proc through which root can change the kernel for all namespaces. The
 * sysctls in /proc/sys/net aren't among them, because each network namespace has its own.
 */
export function listKernelSettings(): string[] {
  const sysctls = readdirSync("/proc/sys")
    .filter((name) => name !== "net")
    .map((name) => `/proc/sys/${name}`);
  return [...sysctls, "/proc/bus", "/proc/fs", "/proc/irq", "/proc/sysrq-trigger"].filter(
    existsSync,
  );
}
