// Nested PID namespaces; see pid_namespaces(7) and ioctl_ns(2).
import { closeSync, fstatSync, openSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import { ioctl } from "./syscalls.ts";

const NS_GET_PARENT = 0xb702;
/** The process has exited, or belongs to another user, or its namespace has no visible parent. */
const NO_NAMESPACE = ["ENOENT", "ESRCH", "EACCES", "EPERM"];

/**
 * Returns whether a process is in a PID namespace, or in one that is nested in it.
 * @param inode the inode number of the namespace's file, such as /proc/PID/ns/pid
 */
export function isInPidNamespace(pid: number, inode: number): boolean {
  let fd = unlessErrorCode(NO_NAMESPACE, () => openSync(`/proc/${pid}/ns/pid`, "r"));
  while (fd !== undefined) {
    const current = fd;
    try {
      if (fstatSync(current).ino === inode) return true;
      fd = unlessErrorCode(NO_NAMESPACE, () => ioctl(current, NS_GET_PARENT));
    } finally {
      closeSync(current);
    }
  }
  return false;
}
