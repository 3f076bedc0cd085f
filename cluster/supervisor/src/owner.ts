import { existsSync, readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { basename } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { PROCESS_GONE_OR_FOREIGN } from "@flotilla/process/proc.ts";

const OWNER_VARIABLE = "FLOTILLA_PROCESS_RECORD";

/**
 * Returns the environment that labels a process with the file of its record. `flotilla down` finds
 * it by this label if the record is lost.
 */
export const ownerLabel = (recordFile: string): Record<string, string> => ({
  [OWNER_VARIABLE]: recordFile,
});

/** Returns the command prefix that labels a process with the file of its record. */
export const withOwnerLabel = (recordFile: string): string[] => [
  "env",
  `${OWNER_VARIABLE}=${recordFile}`,
];

export const allPids = (): number[] =>
  readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map(Number);

/**
 * Reads something about a process. Returns undefined if it has exited, if this user may not see it,
 * or if its disk has failed.
 */
export const inspect = <T>(read: () => T): T | undefined =>
  unlessErrorCode([...PROCESS_GONE_OR_FOREIGN, "ENOTDIR", "ELOOP", "EIO"], read);

function readLabel(pid: number): string | undefined {
  const environment =
    inspect(() => readFileSync(`/proc/${pid}/environ`, "utf8"))?.split("\0") ?? [];
  return environment
    .find((entry) => entry.startsWith(`${OWNER_VARIABLE}=`))
    ?.slice(OWNER_VARIABLE.length + 1);
}

/** Returns whether a process is labeled with a record inside of `directory`. */
export const isLabeled = (pid: number, directory: string): boolean =>
  readLabel(pid)?.startsWith(`${directory}/`) === true && seesDirectory(pid, directory, directory);

/**
 * Returns whether a process has its own record elsewhere, so that `recordFile` is only a copy, such
 * as one in a backup of a running cluster.
 */
export function hasOtherRecord(pid: number, recordFile: string): boolean {
  const label = readLabel(pid);
  return label !== undefined && existsSync(label) && !isSameFile(label, recordFile);
}

/**
 * Returns whether `path` resolves to our `directory` for a process. A cluster in a container may
 * have the same path as one on the host.
 */
export const seesDirectory = (pid: number, path: string, directory: string): boolean =>
  isSameFile(`/proc/${pid}/root${path}`, directory);

/** Returns whether a process runs this file, at whichever path it sees it. */
export function runsBinary(pid: number, file: string): boolean {
  const binary = inspect(() => readlinkSync(`/proc/${pid}/exe`)) ?? "";
  return basename(binary) === basename(file) && isSameFile(`/proc/${pid}/exe`, file);
}

function isSameFile(first: string, second: string): boolean {
  const [a, b] = [first, second].map((path) => inspect(() => statSync(path, { bigint: true })));
  return a !== undefined && b !== undefined && a.dev === b.dev && a.ino === b.ino;
}
