import type { CommandContext } from "@flotilla/cluster-client/command-context.ts";
import { Argument, type Command } from "commander";

/**
 * The completion scripts, by shell. Each script passes the words before the cursor to
 * `flotilla __complete`. Without a match, the shell completes file names.
 */
const SCRIPTS = {
  bash: `_flotilla() {
  COMPREPLY=($(compgen -W "$("$1" __complete -- "\${COMP_WORDS[@]:1:COMP_CWORD-1}" 2>/dev/null)" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _flotilla flotilla
`,
  zsh: `_flotilla() {
  compadd -- $("$words[1]" __complete -- \${words[2,CURRENT-1]} 2>/dev/null) || _files
}
compdef _flotilla flotilla
`,
  fish: `complete -c flotilla -a '(flotilla __complete -- (commandline -opc)[2..-1] 2>/dev/null)'
`,
};

/** Returns the subcommands, flags or values that can follow `words`. */
function candidates(program: Command, words: readonly string[]): string[] {
  const command = words.reduce(
    (parent, word) => parent.commands.find((each) => each.name() === word) ?? parent,
    program,
  );
  const last = words.at(-1);
  const option = command.options.find(
    ({ long, short }) => last !== undefined && (last === long || last === short),
  );
  if (option?.required) return option.argChoices ?? [];
  const help = command.createHelp();
  return [
    ...help.visibleCommands(command).map((each) => each.name()),
    ...command.registeredArguments.flatMap((argument) => argument.argChoices ?? []),
    ...help
      .visibleOptions(command)
      .map(({ long }) => long)
      .filter((long) => long !== undefined),
  ];
}

/** Adds `completion`, and the hidden command that its scripts call. */
export function completionCommands(program: Command, context: CommandContext): void {
  program
    .command("completion")
    .summary("Print a shell completion script for bash, zsh or fish")
    .description(
      `Prints a shell completion script. To load it:

  bash   source <(flotilla completion bash)
  zsh    source <(flotilla completion zsh)    # after compinit
  fish   flotilla completion fish | source`,
    )
    .addArgument(new Argument("<shell>").choices(Object.keys(SCRIPTS)))
    .action((shell: keyof typeof SCRIPTS) => context.print(SCRIPTS[shell]));
  program.command("__complete [words...]", { hidden: true }).action((words: string[]) => {
    for (const candidate of candidates(program, words)) context.print(`${candidate}\n`);
  });
}
