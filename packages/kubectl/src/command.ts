import type { Environment } from "./environment.ts";
import type { Flags, Values } from "./flags/flag.ts";
import type { GLOBAL_FLAGS } from "./flags/global.ts";
import type { Kinds } from "./server/kinds.ts";
import type { ResolvedContext } from "./server/kubeconfig.ts";
import type { Server } from "./server/server.ts";

/** The context of one command invocation. */
export interface Call<F extends Flags = Flags> {
  readonly env: Environment;
  /** The command's name as users type it, such as "kubectl create deployment". */
  readonly path: string;
  readonly args: readonly string[];
  /** The number of arguments before "--", or -1 if there is none. */
  readonly dash: number;
  readonly flags: Values<F> & Omit<Values<typeof GLOBAL_FLAGS>, keyof F>;
  /** Returns whether the flag was set on the command line. */
  given(name: keyof F & string): boolean;
  readonly context: ResolvedContext;
  readonly namespace: string;
  readonly server: Server;
  readonly kinds: Kinds;
  /** Returns the command's help. */
  help(): string;
  print(text: string): void;
  printErr(text: string): void;
}

/** A command or subcommand. All are registered in commands/index.ts. */
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface Command<F extends Flags = any> {
  readonly name: string;
  readonly aliases?: readonly string[];
  /** One line for the list of commands. */
  readonly summary: string;
  /** What follows the name: "(TYPE [NAME] | TYPE/NAME)". */
  readonly usage: string;
  /** Example command lines with their descriptions. */
  readonly examples?: readonly (readonly [line: string, description: string])[];
  readonly flags: F;
  readonly required?: readonly (keyof F & string)[];
  readonly subcommands?: readonly Command[];
  /**
   * Runs the command. A command without this method only has subcommands.
   * @throws CommandError, ApiError
   */
  run?(call: Call<F>): Promise<void>;
}

/** Returns the definition unchanged, so that TypeScript infers the types of its flags. */
export const command = <const F extends Flags>(definition: Command<F>): Command<F> => definition;
