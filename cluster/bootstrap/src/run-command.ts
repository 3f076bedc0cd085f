import { describeError } from "@flotilla/process/terminal.ts";
import { type Command, CommanderError, InvalidArgumentError } from "commander";
import type { Terminal } from "./output.ts";

const listSubcommands = ({ commands }: Command): Command[] =>
  commands.flatMap((command) => [command, ...listSubcommands(command)]);

/** Adds `--v` to all commands of a program, and returns the program. */
export function addVerbosityOption(program: Command, onLevel: (level: number) => void): Command {
  for (const command of listSubcommands(program)) {
    command
      .option(
        "--v <level>",
        "number for the log level verbosity; from 5 on, errors have a stack trace",
      )
      .on("option:v", (text) => onLevel(Number(text)));
  }
  return program;
}

/** Runs a command line, and resolves to its exit code. On failure that is 1, as in kubeadm. */
export async function runCommand(
  program: Command,
  argv: readonly string[],
  terminal: Pick<Terminal, "warn">,
): Promise<number> {
  let level = 0;
  addVerbosityOption(program, (value) => (level = value));
  for (const command of [program, ...listSubcommands(program)]) {
    command.exitOverride().allowExcessArguments(false);
  }

  try {
    await program.parseAsync(argv, { from: "user" });
    return 0;
  } catch (error) {
    // Commander has already printed its errors, except for arguments that the commands parse
    // themselves.
    if (error instanceof CommanderError && !(error instanceof InvalidArgumentError)) {
      return error.exitCode;
    }

    const { stack } = error as Error;
    terminal.warn(
      `error: ${level < 5 ? `${describeError(error)}\nTo see the stack trace of this error execute with --v=5 or higher` : stack}`,
    );
    return 1;
  }
}
