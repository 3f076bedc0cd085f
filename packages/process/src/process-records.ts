import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";
import { isAlive, type ProcessId, readStat } from "./proc.ts";
import { replaceVolatileFile } from "./replace-file.ts";

/** Metadata that a process publishes while it runs, like an extended PID file. */
export type ProcessRecord<T> = T & { process: ProcessId };

/**
 * Publishes metadata about this process in a directory. The record identifies the process, so
 * readers ignore it once the process has died. Returns a function that removes it.
 */
export function publishProcessRecord(directory: string, metadata: object): () => void {
  const file = join(directory, `${process.pid}.json`);
  mkdirSync(directory, { recursive: true });
  replaceVolatileFile(file, JSON.stringify({ ...metadata, process: readStat(process.pid) }));
  return () => rmSync(file, { force: true });
}

/** Returns the records of all live processes. */
export function readProcessRecords<T>(directory: string): ProcessRecord<T>[] {
  const names = unlessErrorCode(["ENOENT"], () => readdirSync(directory)) ?? [];
  return names
    .filter((name) => /^\d+\.json$/.test(name))
    .map((name) => {
      try {
        return JSON.parse(readFileSync(join(directory, name), "utf8")) as ProcessRecord<T>;
      } catch (error) {
        // The process has just exited, or a power failure has corrupted its record.
        if (hasErrorCode(error, "ENOENT") || error instanceof SyntaxError) return undefined;
        throw error;
      }
    })
    .filter((record) => record !== undefined)
    .filter((record) => isAlive(record.process));
}
