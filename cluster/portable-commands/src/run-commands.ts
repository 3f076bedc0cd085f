import { FLOTILLA_VERSION, findBug } from "@flotilla/base";
import type { CommandContext } from "@flotilla/cluster-client/command-context.ts";
import type { ControlError } from "@flotilla/cluster-client/control.ts";
import { Command, CommanderError } from "commander";

/** Exit codes: 0 for success, 1 for a failure, 2 for a usage error. */
const EXIT = { ok: 0, failed: 1, usage: 2 } as const;

export function createProgram(context: CommandContext, add: (program: Command) => void): Command {
  const program = new Command(context.hostEnv.command)
    .description("Run a multi-node Kubernetes cluster of small, real processes on this host.")
    .version(FLOTILLA_VERSION)
    .enablePositionalOptions()
    .showHelpAfterError("(add --help for usage)")
    .configureOutput({ writeOut: context.print, writeErr: context.printErr })
    .exitOverride();
  add(program);
  for (const command of [
    program,
    ...program.commands,
    ...program.commands.flatMap((c) => c.commands),
  ]) {
    command.exitOverride().configureOutput({ writeOut: context.print, writeErr: context.printErr });
    command.showHelpAfterError("(add --help for usage)");
  }
  return program;
}

/**
 * Moves leading options after the subcommand, so that `--name b status` becomes `status --name b`.
 * The parser only accepts options on a subcommand.
 */
function commandFirst(program: Command, argv: readonly string[]): string[] {
  const named = (command: Command, word: string | undefined) =>
    command.commands.find((c) => c.name() === word);
  const at = argv.findIndex(
    (word, i) =>
      named(program, word) &&
      !/^(--(name|state-dir|kubeconfig|output)|-o)$/.test(argv[i - 1] ?? ""),
  );
  if (at < 1) return [...argv];
  const end = named(named(program, argv[at])!, argv[at + 1]) ? at + 2 : at + 1;
  return [...argv.slice(at, end), ...argv.slice(0, at), ...argv.slice(end)];
}

/**
 * Runs one command line and resolves to the exit code.
 * @param add registers the commands
 * @throws an error that shows a bug, for the program's last resort
 */
export async function runCommands(
  context: CommandContext,
  add: (program: Command) => void,
  argv: readonly string[],
): Promise<number> {
  try {
    const program = createProgram(context, add);
    await program.parseAsync(commandFirst(program, argv), { from: "user" });
    return EXIT.ok;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
    if (findBug(error)) throw error;
    context.printErr(`flotilla: ${(error as Error).message}\n`);
    return isUsageError(error as Error) ? EXIT.usage : EXIT.failed;
  }
}

/**
 * Returns whether an error is a usage error. It compares names instead of using `instanceof`,
 * because a lazily imported command has its own copies of the error classes.
 */
function isUsageError({ name, usage }: Partial<ControlError>): boolean {
  return name === "UsageError" || name === "InvalidFaultError" || usage === true;
}
