import type { Readable } from "node:stream";
import type { HostLabEnvironment } from "../host/host-environment.ts";
import type { Screen } from "../screen/screen.ts";

export interface CommandDeps {
  labEnv: HostLabEnvironment;
  screen: Screen;
  input: Readable;
  /** Aborts when the learner presses Ctrl-C. */
  signal: AbortSignal;
}

/** One subcommand of `flotilla lab`. Resolves to the exit code. */
export type Command = (deps: CommandDeps) => Promise<number>;
