/**
 * Runs short-lived child processes to completion. Long-running processes and streams use
 * node:child_process directly.
 */
import { spawn } from "node:child_process";
import type { Readable } from "node:stream";

export interface CommandOptions {
  stdin?: string | Buffer | undefined;
  cwd?: string | undefined;
  /** The complete environment. By default, the child inherits ours. */
  env?: Record<string, string> | undefined;
  /**
   * After this time the process gets `killSignal`, and further output is ignored. By default there
   * is no timeout.
   */
  timeoutMs?: number | undefined;
  /** Has the same effect as the timeout when it aborts. */
  signal?: AbortSignal | undefined;
  /** Defaults to SIGKILL. */
  killSignal?: NodeJS.Signals;
  /** The limit for each of stdout and stderr, by default 16 MiB. The rest is discarded. */
  maxOutputBytes?: number | undefined;
}

export interface CommandResult {
  /** Null if a signal terminated the process. */
  code: number | null;
  signal: NodeJS.Signals | null;
  stdout: Buffer;
  stderr: Buffer;
  /** Whether stdout exceeded `maxOutputBytes`. */
  truncated: boolean;
}

/**
 * Thrown when a command failed or could not be started. The message includes the command and its
 * output.
 */
export class CommandError extends Error {
  override name = "CommandError";
  /** The command's stderr, or its stdout if stderr was empty. */
  readonly printed: string;
  /** The system error, such as ENOENT, if the command could not be started. */
  readonly code: string | undefined;

  constructor(message: string, printed = "", cause?: NodeJS.ErrnoException) {
    super(message, cause && { cause });
    this.printed = printed;
    this.code = cause?.code;
  }
}

const MAX_OUTPUT_BYTES = 16 * 1024 * 1024;

/**
 * Runs a command and returns its stdout.
 * @throws CommandError unless it exits with 0 and its output is complete
 */
export async function run(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
  const { code, signal, stdout, stderr, truncated } = await capture(argv, options).catch(
    (error: NodeJS.ErrnoException) => {
      throw new CommandError(`${argv[0]}: ${error.message}`, "", error);
    },
  );
  if (code !== 0) {
    const printed = (stderr.length > 0 ? stderr : stdout).toString().trim();
    throw new CommandError(`${argv.join(" ")} exited with ${code ?? signal}: ${printed}`, printed);
  }
  if (truncated) {
    throw new CommandError(`${argv.join(" ")} printed more than ${stdout.length} bytes`);
  }
  return stdout.toString();
}

/**
 * Runs a command and returns its exit status and output, also if it fails.
 * @throws Node's system error if it can't be started
 */
export function capture(
  [command = "", ...args]: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const {
    stdin,
    cwd,
    env,
    timeoutMs,
    signal: canceled,
    killSignal = "SIGKILL",
    maxOutputBytes = MAX_OUTPUT_BYTES,
  } = options;

  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd,
      env,
      stdio: [stdin === undefined ? "ignore" : "pipe", "pipe", "pipe"],
    });
    const stdout = collect(child.stdout, maxOutputBytes);
    const stderr = collect(child.stderr, maxOutputBytes);

    const kill = () => {
      child.kill(killSignal);
      // The command's own children may keep the pipes open.
      child.stdout?.destroy();
      child.stderr?.destroy();
    };

    // The `timeout` option of spawn leaves its timer behind if the command can't be started.
    const timer = timeoutMs ? setTimeout(kill, timeoutMs) : undefined;
    if (canceled?.aborted) kill();
    canceled?.addEventListener("abort", kill);

    const disarm = () => {
      clearTimeout(timer);
      canceled?.removeEventListener("abort", kill);
    };

    child.on("error", (error) => {
      disarm();
      reject(error);
    });
    child.on("close", (code, signal) => {
      disarm();
      const truncated = stdout.totalBytes > maxOutputBytes;
      resolve({
        code,
        signal,
        stdout: Buffer.concat(stdout.chunks),
        stderr: Buffer.concat(stderr.chunks),
        truncated,
      });
    });

    child.stdin?.on("error", () => {}); // the command may exit without reading its input
    child.stdin?.end(stdin);
  });
}

function collect(
  stream: Readable | null,
  limitBytes: number,
): { chunks: Buffer[]; totalBytes: number } {
  const output: { chunks: Buffer[]; totalBytes: number } = { chunks: [], totalBytes: 0 };
  stream?.on("data", (chunk: Buffer) => {
    if (output.totalBytes < limitBytes) {
      output.chunks.push(chunk.subarray(0, limitBytes - output.totalBytes));
    }
    output.totalBytes += chunk.length;
  });
  return output;
}
