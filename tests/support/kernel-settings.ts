import { existsSync, readdirSync, readFileSync, rmdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "@flotilla/testing";

/** The host-wide sysctls that upstream's kubelet sets (`setupKernelTunables`). */
const SETTINGS = [
  "vm/overcommit_memory",
  "vm/panic_on_oom",
  "kernel/panic",
  "kernel/panic_on_oops",
  "kernel/keys/root_maxkeys",
];

/** The fixed directory of symlinks to container logs. */
const LOGS = "/var/log/containers";

/** Returns a function that reverts the host-wide sysctls that upstream's kubelet sets. */
export function rememberSysctls(): () => void {
  const settings = SETTINGS.map((name) => `/proc/sys/${name}`).map((file) => ({
    file,
    value: readFileSync(file, "utf8"),
  }));
  return () => {
    for (const { file, value } of settings) writeFileSync(file, value);
  };
}

/**
 * Returns a function that reverts what upstream's kubelet changes outside of its directory and
 * network namespace. It also kills leftover pods.
 */
export function rememberKernel(): () => Promise<void> {
  const restoreSysctls = rememberSysctls();
  const root = "/sys/fs/cgroup";
  const groups = [root, ...readdirSync(root).map((name) => join(root, name))].map((dir) =>
    join(dir, "kubepods"),
  );
  const missing = groups.filter((group) => !existsSync(group));
  const hadLogs = existsSync(LOGS);
  return async () => {
    restoreSysctls();
    if (!hadLogs) rmSync(LOGS, { recursive: true, force: true });
    await eventually("the pod cgroups are gone", () => {
      missing.filter(existsSync).forEach(removeGroup);
      return true;
    });
  };
}

/**
 * Removes a cgroup with its processes and child cgroups.
 * @throws Error while a process hasn't exited
 */
function removeGroup(group: string): void {
  for (const entry of readdirSync(group, { withFileTypes: true })) {
    if (entry.isDirectory()) removeGroup(join(group, entry.name));
  }
  for (const pid of readFileSync(join(group, "cgroup.procs"), "utf8").split("\n").filter(Boolean)) {
    process.kill(Number(pid), "SIGKILL");
  }
  rmdirSync(group);
}
