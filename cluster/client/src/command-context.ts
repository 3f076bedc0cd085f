import type { Clock } from "@flotilla/base";
import type { Control } from "./control.ts";
import { type Display, plainDisplay, spinnerDisplay } from "./display.ts";
import type { CommonOptions, HostEnvironment, Settings } from "./settings.ts";

/** The environment in which every command runs, on the host or in a browser. */
export interface CommandContext {
  hostEnv: Pick<HostEnvironment, "command" | "isTerminal">;
  clock: Clock;
  /** Prints results. */
  print: (text: string) => void;
  /** Prints progress and hints. */
  printErr: (text: string) => void;
  /** The flags that select the command's cluster. They are set as soon as they are known. */
  selected: { flags: readonly string[] };
  /** Rewrites the commands in a message so that the user can copy them. */
  rewriteHints: (text: string) => string;
  /** Runs `work` with a connection to the cluster that the options select. */
  withCluster<T>(options: CommonOptions, work: (session: CommandSession) => Promise<T>): Promise<T>;
}

export interface CommandSession {
  settings: Pick<Settings, "name" | "output" | "stateDir">;
  control: Control;
  /** Returns the requested namespace, or else the namespace of the user's kubectl context. */
  resolveNamespace(requested: string | undefined): Promise<string>;
}

export const display = ({ hostEnv, printErr, clock }: CommandContext): Display =>
  hostEnv.isTerminal ? spinnerDisplay(printErr, clock) : plainDisplay(printErr);
