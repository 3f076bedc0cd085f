import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { findBug } from "@flotilla/base";
import type { DrillCommand, DrillUpdate } from "@flotilla/exercises/drills";
import type { BaseDeps, Component } from "@flotilla/process";
import { describeError } from "@flotilla/process/terminal.ts";
import type { HostConfig } from "../labs/index.ts";
import type { DrillEnvironment } from "./drill/environment.ts";
import { type ProofOptions, prove, type TrialResult, trialText } from "./drill/proof.ts";
import { DrillError, describeProblem } from "./errors.ts";
import { HostDrillEnvironment } from "./host/environment.ts";
import { MESSAGES } from "./messages.ts";
import { DrillServer } from "./server.ts";
import { printError, runDrillCommand, type Terminal } from "./terminal/run-command.ts";

export type RunnerCommand =
  | DrillCommand
  | { action: "follow" }
  | ({ action: "test" } & ProofOptions);

export interface DrillRunnerDeps extends BaseDeps, Pick<Terminal, "print" | "printErr"> {
  input: Readable;
  exit: (code: number) => void;
}

/** Runs one subcommand of `flotilla drill`, and exits with its code. */
export async function createDrillRunner(
  deps: DrillRunnerDeps,
  config: HostConfig,
  command: RunnerCommand,
): Promise<Component> {
  const { print, printErr, input, exit } = deps;
  const env = new HostDrillEnvironment(deps, config);
  const terminal: Terminal = {
    print,
    printErr,
    program: env.program,
    json: config.json,
    colors: config.terminal,
  };

  const run = async (): Promise<number> => {
    if (command.action === "follow") return follow(env, input, terminal);
    return command.action === "test"
      ? test(env, command, terminal)
      : runDrillCommand(env, command, terminal);
  };

  void run()
    .catch((error) => {
      printError(env, findBug(error) ? new Error(describeError(error)) : error, terminal);
      return 1;
    })
    .finally(() => env.close())
    .then(exit);

  return {
    reportsShutdown: true,
    // Every command can be interrupted: the active drill always has what it takes to reset or stop
    // it.
    async stop() {
      if (env.active()?.phase === "preparing") {
        printError(env, new DrillError((messages) => messages.incomplete), terminal);
      }
      exit(1);
    },
  };
}

/** Reads commands from stdin and writes updates to stdout, both as JSON lines, until EOF. */
async function follow(
  env: DrillEnvironment,
  input: Readable,
  { print }: Terminal,
): Promise<number> {
  const notify = (update: DrillUpdate) => print(`${JSON.stringify(update)}\n`);
  const notifyOf = (error: unknown) => notify(describeProblem(error, env.lab.language));
  const server = new DrillServer(env, notify);
  const stdinClosed = new AbortController();
  const lines = createInterface({ input });
  lines.on("line", (line) => {
    try {
      server.execute(JSON.parse(line) as DrillCommand);
    } catch (error) {
      notifyOf(error);
    }
  });
  lines.once("close", () => stdinClosed.abort());
  try {
    await server.run(stdinClosed.signal);
    return 0;
  } catch (error) {
    notifyOf(error);
    return 1;
  }
}

async function test(
  env: DrillEnvironment,
  options: ProofOptions,
  { json, print, printErr }: Terminal,
): Promise<number> {
  const results: TrialResult[] = [];
  const report = (result: TrialResult) => {
    results.push(result);
    if (!json) print(`${trialText(result)}\n`);
  };
  const skipped = await prove(env, options, report, (localize) =>
    printErr(`${localize(MESSAGES[env.lab.language])}\n`),
  );
  if (json) {
    print(`${JSON.stringify({ results, skipped }, null, 2)}\n`);
  } else if (skipped.length > 0) {
    print(`Skipped, because they need a larger cluster: ${skipped.join(", ")}\n`);
  }
  return results.length > 0 && results.every(({ problem }) => problem === undefined) ? 0 : 1;
}
