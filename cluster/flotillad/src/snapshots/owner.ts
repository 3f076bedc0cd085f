import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { startMapped } from "@flotilla/process/subordinate-ids.ts";

/**
 * Makes the kernel kill a command when flotillad exits, so that it never works on the same files as
 * one of the next flotillad.
 */
export const TIED_TO_PARENT = ["setpriv", "--pdeathsig=KILL"];

/**
 * Runs a command that can read and create the files of all of the pods' users: as root, or in a
 * user namespace like the cluster's.
 * @returns its stdout
 * @throws Error with its stderr if it fails, or the signal's reason
 */
export async function runAsOwner(
  argv: readonly string[],
  { stdin = "", signal }: { stdin?: string; signal?: AbortSignal | undefined } = {},
): Promise<string> {
  const [program = "", ...args] = [...TIED_TO_PARENT, ...argv];
  const child =
    process.getuid?.() === 0 ? spawn(program, args) : await startMapped([program, ...args]);
  const kill = () => child.kill("SIGKILL");
  if (signal?.aborted) kill();
  signal?.addEventListener("abort", kill);
  try {
    child.stdin.on("error", () => {}); // the command may exit without reading its input
    child.stdin.end(stdin);
    const [stdout, stderr, [code, killedBy]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, "close"),
    ]);
    signal?.throwIfAborted();
    if (code !== 0) throw new Error(stderr.trim() || `${argv[0]} exited with ${code ?? killedBy}`);
    return stdout;
  } finally {
    signal?.removeEventListener("abort", kill);
  }
}
