import { shellQuote } from "@flotilla/base";
import type { ScriptResult, Scripts } from "../lab/scripts.ts";

/** Matches a command that only sets a variable, to a word or to another command's output. */
const ASSIGNMENT = /^(?:export )?(\w+)=(\S*|"?\$\(.*\)"?)$/;
const CHANGES_DIRECTORY = /^cd \S+$/;
/** Matches a command that opens an interactive shell on a node or on a simulated host. */
const OPENS_SHELL = /^flotilla (ssh( --name \S+)?|hosts enter) \S+$/;
const SUCCESS: ScriptResult = { code: 0, output: "", errors: "" };

interface Shell {
  /** The command that has opened the shell, unless it is the terminal's own. */
  openedBy?: string;
  variables: Map<string, string>;
  directory?: string;
}

/**
 * Imitates a learner's terminal. Each command runs as a script of its own, so that it has an exit
 * code and can be repeated. The terminal carries over what a real one would remember: variables,
 * the working directory, and a shell on a node, until `exit`.
 */
export class Terminal {
  private readonly scripts: Scripts;
  private readonly shells: Shell[] = [{ variables: new Map() }];

  constructor(scripts: Scripts) {
    this.scripts = scripts;
  }

  /** Returns the command that has opened the current shell, unless that is the terminal's own. */
  get openedBy(): string | undefined {
    return this.shells.at(-1)!.openedBy;
  }

  async run(command: string): Promise<ScriptResult> {
    const shell = this.shells.at(-1)!;
    if (command === "exit" && shell.openedBy) {
      this.shells.pop();
      return SUCCESS;
    }
    if (OPENS_SHELL.test(command)) {
      const result = await this.runIn(shell, `${command} true`);
      if (result.code === 0) this.shells.push({ openedBy: command, variables: new Map() });
      return result;
    }
    if (CHANGES_DIRECTORY.test(command)) {
      const result = await this.runIn(shell, `${command} && pwd`);
      if (result.code === 0) shell.directory = result.output.trim();
      return { ...result, output: "" };
    }

    const variable = ASSIGNMENT.exec(command)?.[1];
    if (variable === undefined) return this.runIn(shell, command);
    const result = await this.runIn(shell, `${command} && printf %s "$${variable}"`);
    if (result.code === 0) shell.variables.set(variable, result.output);
    return { ...result, output: "" };
  }

  private runIn({ openedBy, variables, directory }: Shell, command: string): Promise<ScriptResult> {
    const script = [
      ...(directory ? [`cd ${shellQuote(directory)}`] : []),
      ...[...variables].map(([name, value]) => `export ${name}=${shellQuote(value)}`),
      command,
    ].join("\n");
    return this.scripts.run(openedBy ? `${openedBy} sh -c ${shellQuote(script)}` : script);
  }
}
