import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { MainProcess, ProcFile } from "../cri/runtime.ts";

/** Returns a file below /proc/PID of a container's main process, or "" if that has exited. */
export async function readProcFile(
  { pid, procFiles }: MainProcess,
  file: ProcFile,
  proc = "/proc",
): Promise<string> {
  return procFiles?.[file] ?? readFile(join(proc, String(pid), file), "utf8").catch(() => "");
}
