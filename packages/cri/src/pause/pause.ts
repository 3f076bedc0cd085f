import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { elfFile, type Program } from "@flotilla/linux/launcher/elf.ts";
import { assembleArm64 } from "./arm64.ts";
import { assembleX64 } from "./x64.ts";

/**
 * Returns the program that holds a pod's namespaces, as machine code. It is built here because there may be no registry to pull
 * one from, and a Node process would take 40 MB for each pod. Its usage is:
 *
 *   pause [hostname [netns-path]]
 *
 * It does these steps:
 * 1. It ignores SIGCHLD, so that the kernel reaps its children.
 * 2. It brings `lo` up.
 * 3. It sets the host name, if one is given.
 * 4. It joins the network namespace, if one is given, or exits with 1.
 * 5. It closes descriptor 3, which tells the adapter that everything is done, and waits for ever.
 *
 * It has no signal handlers. Since it is process 1 of its namespace, only SIGKILL ends it.
 */
export function pauseBinary(machine: string): Buffer {
  const programs: Record<string, () => Program> = {
    x64: () => ({ machine: "x64", code: assembleX64() }),
    arm64: () => ({ machine: "arm64", code: assembleArm64() }),
  };
  const program = programs[machine];
  if (!program) throw new Error(`no pause program for processor "${machine}"; known: ${Object.keys(programs).join(", ")}`);
  return elfFile(program());
}

/** Writes the program to `path` if it isn't there. It is renamed into place, so the file is never half written. */
export function installPause(path: string): string {
  if (existsSync(path)) return path;
  mkdirSync(dirname(path), { recursive: true });
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, pauseBinary(process.arch), { mode: 0o755 });
  renameSync(temporary, path);
  return path;
}
