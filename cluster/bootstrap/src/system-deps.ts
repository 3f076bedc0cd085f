import { readFileSync } from "node:fs";
import { createInterface } from "node:readline/promises";
import { createClient } from "@flotilla/client";
import { systemClock, systemRandom } from "@flotilla/process";
import { createTerminalLogger } from "@flotilla/process/terminal.ts";
import type { CommandDeps } from "./dependencies.ts";
import type { Terminal } from "./output.ts";

const terminal: Terminal = {
  print: (line) => void process.stdout.write(`${line}\n`),
  warn: (line) => void process.stderr.write(`${line}\n`),
  async prompt(question) {
    const lines = createInterface({ input: process.stdin, output: process.stdout });
    // Without a TTY, stdin may close before the user responds.
    const exited = new Promise<string>((resolve) => lines.once("close", () => resolve("")));
    return Promise.race([lines.question(question), exited]).finally(() => lines.close());
  },
};

/**
 * Returns the real dependencies of the bootstrap commands.
 * @param program the command that the user typed
 */
export function createCommandDeps(program: string): CommandDeps {
  const base = { clock: systemClock, random: systemRandom, log: createTerminalLogger() };
  return {
    ...base,
    terminal,
    program,
    connect: (config) =>
      createClient(
        { ...base, readFile: (path) => readFileSync(path, "utf8") },
        { ...config, userAgent: "flotilla" },
      ),
  };
}
