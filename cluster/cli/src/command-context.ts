import type { Clock } from "@flotilla/base";
import type { Control } from "./control.ts";
import { type Display, plainDisplay, spinnerDisplay } from "./display.ts";
import type { CommonOptions, Settings, Surroundings } from "./settings.ts";

/** The environment in which every command runs, on a machine or in a web page. */
export interface CommandContext {
  around: Pick<Surroundings, "command" | "isTerminal">;
  clock: Clock;
  /** Prints results. */
  print: (text: string) => void;
  /** Prints progress and hints. */
  tell: (text: string) => void;
  /** The cluster to which the command line refers. It is set as soon as it is known. */
  meant: { cluster: string };
  /** Rewrites the commands in a message so that the user can copy them. */
  spell: (text: string) => string;
  /** Runs `work` with a connection to the cluster that the options mean. */
  withCluster<T>(options: CommonOptions, work: (session: CommandSession) => Promise<T>): Promise<T>;
}

export interface CommandSession {
  settings: Pick<Settings, "name" | "output" | "stateDir">;
  control: Control;
  /** Returns the namespace that a command means: the given one, or that of the user's kubectl. */
  meantNamespace(given: string | undefined): Promise<string>;
}

export const display = ({ around, tell, clock }: CommandContext): Display =>
  around.isTerminal ? spinnerDisplay(tell, clock) : plainDisplay(tell);
