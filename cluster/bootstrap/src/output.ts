import { formatDuration } from "@flotilla/base";

/** Terminal I/O for the bootstrap commands. */
export interface Terminal {
  /** Prints a line to stdout. */
  print(line: string): void;
  /** Prints a line to stderr. */
  warn(line: string): void;
  /** Prompts the user and resolves to the input. */
  prompt(question: string): Promise<string>;
}

/** Runs a phase of a command. Its errors name the phase, as kubeadm's errors do. */
export async function phase<T>(name: string, fn: () => T | Promise<T>): Promise<T> {
  try {
    return await fn();
  } catch (error) {
    throw new Error(`error execution phase ${name}: ${(error as Error).message}`, { cause: error });
  }
}

/** Wraps an error with a message prefix. */
export const wrapError = (what: string, error: unknown): Error =>
  new Error(`${what}: ${(error as Error).message}`, { cause: error });

/** Formats a duration as Go does: "4m0s", "1.5s". */
export const goDuration = (durationMs: number): string => formatDuration(Math.round(durationMs));
