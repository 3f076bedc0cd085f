import type { Readable } from "node:stream";
import type { BaseDeps, Component } from "@flotilla/process";
import { COMMANDS } from "./commands/index.ts";
import type { TutorConfig } from "./config.ts";
import { TutorError } from "./errors.ts";
import { MachineDesk } from "./machine/machine-desk.ts";
import { Screen } from "./screen/screen.ts";

export interface TutorPorts extends BaseDeps {
  print: (text: string) => void;
  input: Readable;
  exit: (code: number) => void;
}

/** Runs one subcommand of `flotilla lab`, and exits with its code. */
export async function createTutor(ports: TutorPorts, config: TutorConfig): Promise<Component> {
  const { print, input, exit } = ports;
  const stopped = new AbortController();
  const screen = new Screen(config, print);
  const desk = new MachineDesk(ports, config);
  const command = COMMANDS[config.command];
  if (!command) throw new Error(`there is no command "${config.command}"`);
  const running = command({ desk, screen, input, signal: stopped.signal }).finally(() => desk.close());
  running.then(exit, (error) => {
    screen.say(`flotilla: ${TutorError.messageOf(error, config.language)}`);
    exit(1);
  });
  return {
    async stop() {
      stopped.abort();
      await running.catch(() => {}); // reported above
    },
  };
}
