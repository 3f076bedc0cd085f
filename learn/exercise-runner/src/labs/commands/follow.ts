import { createInterface } from "node:readline";
import type { ClassroomUpdate, LabCommand } from "@flotilla/exercises/labs";
import { LabError } from "../errors.ts";
import { LabServer } from "../run/lab-server.ts";
import type { Command } from "./command.ts";

/**
 * Runs labs on behalf of another process, such as the dashboard's server. Reads commands from stdin
 * and writes updates to stdout, both as JSON lines. Exits at EOF.
 */
export const follow: Command = async ({ labEnv, screen, input, signal }) => {
  const notify = (update: ClassroomUpdate) => screen.raw(`${JSON.stringify(update)}\n`);
  const server = new LabServer(labEnv, notify);
  const stdinClosed = new AbortController();
  const lines = createInterface({ input });
  lines.on("line", (line) => {
    try {
      server.execute(JSON.parse(line) as LabCommand);
    } catch (error) {
      notify({ problem: LabError.formatMessage(error, labEnv.language) });
    }
  });
  lines.once("close", () => stdinClosed.abort());
  try {
    await server.run(AbortSignal.any([signal, stdinClosed.signal]));
    return 0;
  } catch (error) {
    notify({ problem: LabError.formatMessage(error, labEnv.language) });
    return 1;
  }
};
