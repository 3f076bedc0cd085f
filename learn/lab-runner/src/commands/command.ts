import type { Readable } from "node:stream";
import type { MachineDesk } from "../machine/machine-desk.ts";
import type { Screen } from "../screen/screen.ts";

export interface CommandPorts {
  desk: MachineDesk;
  screen: Screen;
  input: Readable;
  /** Aborts when the learner presses Ctrl-C. */
  signal: AbortSignal;
}

/** One subcommand of `flotilla lab`. Resolves to the exit code. */
export type Command = (ports: CommandPorts) => Promise<number>;
