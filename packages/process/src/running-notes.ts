import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hasErrorCode, unlessErrorCode } from "@flotilla/base";
import { isAlive, type ProcessId, readStat } from "./proc.ts";
import { replaceVolatileFile } from "./replace-file.ts";

/** What a process says of itself while it runs. */
export type RunningNote<T> = T & { process: ProcessId };

/**
 * Says in a folder what this process does, for others to see. The file also identifies the process, so that nobody believes it after
 * the process has died. The returned function removes it.
 */
export function noteRunning(folder: string, facts: object): () => void {
  const file = join(folder, `${process.pid}.json`);
  mkdirSync(folder, { recursive: true });
  replaceVolatileFile(file, JSON.stringify({ ...facts, process: readStat(process.pid) }));
  return () => rmSync(file, { force: true });
}

/** Returns what the processes say that run now. */
export function readRunning<T>(folder: string): RunningNote<T>[] {
  const names = unlessErrorCode(["ENOENT"], () => readdirSync(folder)) ?? [];
  return names
    .filter((name) => /^\d+\.json$/.test(name))
    .flatMap((name) => {
      try {
        return [JSON.parse(readFileSync(join(folder, name), "utf8")) as RunningNote<T>];
      } catch (error) {
        // The process has just exited, or a power failure has damaged its note.
        if (hasErrorCode(error, "ENOENT") || error instanceof SyntaxError) return [];
        throw error;
      }
    })
    .filter((note) => isAlive(note.process));
}
