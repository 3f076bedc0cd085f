import { closeSync, openSync, writeFileSync } from "node:fs";
import { criErrors } from "@flotilla/cri";
import { setns } from "@flotilla/linux/syscalls.ts";

/** The namespaced sysctls. All others would affect the whole node (CVE-2022-0811). */
const NAMESPACED = /^(net\.[^/]+|fs\.mqueue\.\w+|kernel\.(msgmax|msgmnb|msgmni|sem|shmall|shmmax|shmmni|shm_rmid_forced))$/;

/** @throws CriError with runc's message if a sysctl isn't namespaced */
export function validateSysctls(sysctls: Readonly<Record<string, string>>): void {
  for (const name of Object.keys(sysctls)) {
    if (!NAMESPACED.test(name.replaceAll("/", "."))) {
      throw criErrors.invalid(`sysctl "${name}" is not in a separate kernel namespace`);
    }
  }
}

/**
 * Sets what containerd 2 sets in every pod with its own network: all users may listen on ports below 1024, and may ping. The second
 * setting names all groups, which a user namespace doesn't have.
 * @param pid a process in the pod's network namespace
 */
export function setDefaultSysctls(pid: number, inUserNamespace: boolean): void {
  inNetwork(`/proc/${pid}/ns/net`, () => {
    writeFileSync("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
    if (!inUserNamespace) writeFileSync("/proc/sys/net/ipv4/ping_group_range", "0 2147483647");
  });
}

function inNetwork(file: string, code: () => void): void {
  const other = openSync(file, "r");
  const original = openSync("/proc/thread-self/ns/net", "r");
  try {
    setns(other, 0);
    code();
  } finally {
    setns(original, 0);
    closeSync(original);
    closeSync(other);
  }
}
