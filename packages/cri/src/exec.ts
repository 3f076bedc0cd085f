import { capture } from "@flotilla/process/command.ts";
import { TOOL_ENV } from "./tools.ts";

export interface Output {
  code: number; // 128 + the signal number if the process was killed by a signal, as in a shell
  stdout: Buffer;
  stderr: Buffer;
}

export interface RunOptions {
  input?: string;
  cwd?: string;
  env?: Record<string, string>;
  maxOutputBytes?: number;
  timeoutMs?: number;
}

export const SIGNAL_NUMBERS: Record<string, number> = {
  SIGHUP: 1,
  SIGINT: 2,
  SIGQUIT: 3,
  SIGABRT: 6,
  SIGKILL: 9,
  SIGSEGV: 11,
  SIGPIPE: 13,
  SIGTERM: 15,
};

export function exitCode(code: number | null, signal: string | null): number {
  return code ?? 128 + (SIGNAL_NUMBERS[signal ?? ""] ?? 0);
}

/**
 * Runs a command to completion. A nonzero exit code is a normal result.
 * @throws Error if the command can't be started
 */
export async function run(
  argv: string[],
  { input, env = TOOL_ENV, ...options }: RunOptions = {},
): Promise<Output> {
  const { code, signal, stdout, stderr } = await capture(argv, { ...options, stdin: input, env });
  return { code: exitCode(code, signal), stdout, stderr };
}
