import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { elfFile, type Program } from "@flotilla/linux/launcher/elf.ts";
import { assembleArm64 } from "./arm64.ts";
import { assembleX64 } from "./x64.ts";

/**
 * Returns the pause binary, which holds a pod's namespaces. It is assembled here because there may be no registry to pull it from, and a
 * Node process would take 40 MB per pod. Usage:
 *
 * `pause [hostname [netns-path]]`
 *
 * 1. Ignores SIGCHLD, so that the kernel reaps its children.
 * 2. Brings `lo` up.
 * 3. Sets the hostname, if given.
 * 4. Joins the network namespace, if given, or exits with 1.
 * 5. Closes fd 3 to signal readiness, and sleeps forever.
 *
 * It has no signal handlers. As PID 1 of its namespace, it can only be terminated by SIGKILL.
 */
export function pauseBinary(arch: string): Buffer {
  const programs: Record<string, () => Program> = {
    x64: () => ({ arch: "x64", code: assembleX64() }),
    arm64: () => ({ arch: "arm64", code: assembleArm64() }),
  };
  const program = programs[arch];
  if (!program) throw new Error(`no pause binary for architecture "${arch}"; known: ${Object.keys(programs).join(", ")}`);
  return elfFile(program());
}

/** Writes the binary to `path` atomically, unless it exists. */
export function installPause(path: string): string {
  if (existsSync(path)) return path;
  mkdirSync(dirname(path), { recursive: true });
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, pauseBinary(process.arch), { mode: 0o755 });
  renameSync(temporary, path);
  return path;
}
