import { formatDuration } from "@flotilla/base";

/** What the commands on hosts print and ask. */
export interface Terminal {
  /** Prints a line on the standard output. */
  say(line: string): void;
  /** Prints a line on the standard error output. */
  warn(line: string): void;
  /** Asks a question and resolves to the answer. */
  ask(question: string): Promise<string>;
}

/** Runs a phase of a command. Its errors name the phase, as those of kubeadm do. */
export async function phase<T>(name: string, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw new Error(`error execution phase ${name}: ${(error as Error).message}`, { cause: error });
  }
}

/** Puts what has failed in front of an error's message. */
export const because = (what: string, error: unknown): Error => new Error(`${what}: ${(error as Error).message}`, { cause: error });

/** Writes a duration as Go does: "4m0s", "1.5s". */
export const goDuration = (duration_ms: number): string => formatDuration(Math.round(duration_ms));
