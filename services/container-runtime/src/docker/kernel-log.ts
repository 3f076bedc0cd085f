import { closeSync, constants, openSync, readSync } from "node:fs";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";

/**
 * The size of the buffer for one kernel log record. A read with a smaller buffer than the record
 * fails.
 */
const MAX_RECORD_BYTES = 8192;
/** Ends a read even if the kernel logs faster than this process reads. */
const MAX_RECORDS = 100_000;

/**
 * The messages of the kernel's mm/oom_kill.c that name the victim's cgroup. The first is
 * rate-limited, and the second exists only with `memory.oom.group`.
 */
const OOM_KILL = /;(?:oom-kill:.*?,task_memcg=([^,]+),|Tasks in (\S+) are going to be killed)/;

/**
 * Returns the records in the kernel's ring buffer, or none if this process may not read it. For
 * their format, see the kernel's Documentation/ABI/testing/dev-kmsg.
 */
export function readKernelLog(): string[] {
  const fd = unlessErrorCode(["ENOENT", "EACCES", "EPERM"], () =>
    openSync("/dev/kmsg", constants.O_RDONLY | constants.O_NONBLOCK),
  );
  if (fd === undefined) return [];

  const records: string[] = [];
  const buffer = Buffer.alloc(MAX_RECORD_BYTES);
  try {
    for (let i = 0; i < MAX_RECORDS; i++) {
      // EPIPE means that a record was overwritten. The next read continues with the oldest one.
      const length = unlessErrorCode(["EPIPE"], () => readSync(fd, buffer));
      if (length) records.push(buffer.toString("utf8", 0, length));
    }
  } catch (error) {
    if (!hasErrorCode(error, "EAGAIN")) throw error;
  } finally {
    closeSync(fd);
  }
  return records;
}

/** Returns whether one of the kernel's records reports an OOM kill in the cgroup of a container. */
export function reportsOomKill(records: readonly string[], containerId: string): boolean {
  return records.some((record) => {
    const [, ofTask, ofGroup] = OOM_KILL.exec(record) ?? [];
    return (ofTask ?? ofGroup)?.includes(containerId);
  });
}
