import { type CommandError, run } from "@flotilla/process/command.ts";

/** Runs a program and resolves to its standard output. @throws Error with the program's error output if it fails */
export type Exec = (command: string, args: string[]) => Promise<string>;

/** This is enough for any `ip`, `mount` or `umount`. */
const LIMIT_MS = 30_000;

export const systemExec: Exec = (command, args) =>
  run([command, ...args], { timeout_ms: LIMIT_MS, killSignal: "SIGTERM" }).catch((error: CommandError) => {
    throw new Error(`${command} ${args.join(" ")}: ${error.printed || error.message}`, { cause: error });
  });
