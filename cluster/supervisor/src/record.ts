import { closeSync, existsSync, openSync, readFileSync, writeSync } from "node:fs";
import { unlessErrorCode } from "@flotilla/base";
import { type ProcessId, readStat } from "@flotilla/process/proc.ts";

/** A pid file: it lets the next flotillad adopt the process and keep its restart count. */
export interface ProcessRecord extends ProcessId {
  restarts: number;
}

/**
 * Returns the ID of the kernel's current boot. Start times count from the boot, so a process of a
 * later boot can have both the pid and the start time of a record.
 */
const bootId = (): string =>
  unlessErrorCode(["ENOENT", "EACCES"], () =>
    readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim(),
  ) ?? "";

/** A start time that matches no process. */
const NEVER = "";

/**
 * Reads a record. Returns undefined if it is missing or corrupt.
 * @throws Node's system error if the file can't be read: the process may be running, so don't start
 *   another
 */
export function readRecord(file: string): ProcessRecord | undefined {
  try {
    const { pid, startTicks, restarts, boot } = JSON.parse(readFileSync(file, "utf8")) ?? {};
    if (!Number.isInteger(pid) || pid <= 0) return undefined;
    const isOfThisBoot = boot === undefined || boot === bootId();
    return { pid, startTicks: isOfThisBoot ? startTicks : NEVER, restarts };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT" || error instanceof SyntaxError) {
      return undefined;
    }
    throw error;
  }
}

/** Every record is padded to this length, which is more than any record needs. */
const RECORD_BYTES = 128;

/**
 * Writes the record of a running process. Returns undefined if the process has already exited. The
 * record is overwritten in place with the same length, which needs no free space, so processes can
 * be restarted on a full disk.
 */
export function writeRecord(
  file: string,
  pid: number,
  restarts: number,
): ProcessRecord | undefined {
  const stat = readStat(pid);
  if (!stat) return undefined;
  const record = { pid, startTicks: stat.startTicks, restarts };
  const fd = openSync(file, existsSync(file) ? "r+" : "w");
  try {
    writeSync(fd, JSON.stringify({ ...record, boot: bootId() }).padEnd(RECORD_BYTES), 0);
  } finally {
    closeSync(fd);
  }
  return record;
}
