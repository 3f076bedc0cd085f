import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
export const FLOTILLA = join(ROOT, "node_modules/.bin/flotilla");

/** On a busy host, a command may take many times as long as usual. */
const TIMEOUT_MS = 600_000;

export interface Result {
  code: number;
  stdout: string;
  stderr: string;
}

export interface RunOptions {
  env?: Record<string, string>;
  stdin?: string | Buffer;
  /** Only a command that hangs should ever reach this limit. */
  timeoutMs?: number;
  cwd?: string;
  /** Interrupts the command, as Ctrl-C does. */
  interrupt?: AbortSignal;
}

/** Runs a command to completion. On timeout it is killed, and the exit code is 124. */
export function run(command: string, args: string[], options: RunOptions = {}): Promise<Result> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd: options.cwd ?? ROOT,
      env: { ...process.env, ...options.env },
      stdio: [options.stdin === undefined ? "ignore" : "pipe", "pipe", "pipe"],
    });

    let stdout = "";
    let stderr = "";
    let timedOut = false;
    child.stdout!.setEncoding("utf8").on("data", (text) => (stdout += text));
    child.stderr!.setEncoding("utf8").on("data", (text) => (stderr += text));

    const timer = setTimeout(() => {
      timedOut = true;
      child.kill("SIGKILL");
    }, options.timeoutMs ?? TIMEOUT_MS);

    options.interrupt?.addEventListener("abort", () => child.kill("SIGINT"));

    child.on("error", (error) => {
      clearTimeout(timer);
      reject(error);
    });
    child.on("close", (code, signal) => {
      clearTimeout(timer);
      resolve({
        code: timedOut ? 124 : (code ?? (signal ? 137 : 1)),
        stdout,
        stderr: timedOut ? `${stderr}\n(timed out)` : stderr,
      });
    });
    if (options.stdin !== undefined) child.stdin!.end(options.stdin);
  });
}

/**
 * Runs a command like `run`.
 * @throws Error with the command's output if the exit code is not 0
 */
export async function ok(
  command: string,
  args: string[],
  options: RunOptions = {},
): Promise<string> {
  const result = await run(command, args, options);
  if (result.code !== 0) throw failure(command, args, result);
  return result.stdout;
}

export const failure = (command: string, args: string[], { code, stdout, stderr }: Result): Error =>
  new Error(
    `${command} ${args.join(" ")} ended with ${code}\n--- stdout\n${stdout}\n--- stderr\n${stderr}`,
  );

/** Whether a process is running. Zombies don't count. */
export function isAlive(pid: number): boolean {
  try {
    return !/^\d+ \(.*\) [ZX]/s.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}
