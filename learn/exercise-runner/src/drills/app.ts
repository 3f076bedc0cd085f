import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { findBug, raceAbort } from "@flotilla/base";
import type { Context } from "@flotilla/cluster-client/context.ts";
import type { DrillCommand, DrillUpdate } from "@flotilla/exercises/drills";
import { describeError } from "@flotilla/process/terminal.ts";
import { buildHostConfig, checkLearnerCluster, type LearnerOptions } from "../labs/index.ts";
import type { DrillEnvironment } from "./drill/environment.ts";
import { type ProofOptions, prove, type TrialResult, trialText } from "./drill/proof.ts";
import { DrillError, describeProblem } from "./errors.ts";
import { HostDrillEnvironment } from "./host/environment.ts";
import { MESSAGES } from "./messages.ts";
import { DrillServer } from "./server.ts";
import { printError, runDrillCommand, type Terminal } from "./terminal/run-command.ts";

export type RunnerCommand =
  DrillCommand | { action: "follow" } | ({ action: "test" } & ProofOptions);

export interface DrillOptions extends LearnerOptions {
  command: RunnerCommand;
}

/**
 * Runs one subcommand of `flotilla drill`, and resolves to its exit code.
 * @throws NoClusterError or UsageError if it can't begin
 */
export async function runDrill(context: Context, options: DrillOptions): Promise<number> {
  const { hostEnv, clock, random, log, print, printErr, signal } = context;
  const { command } = options;
  await checkLearnerCluster(context, options, "drills", command.action);
  if (signal.aborted) return 1;

  const config = buildHostConfig(hostEnv, options);
  const env = new HostDrillEnvironment({ clock, random, log }, config);
  const terminal: Terminal = {
    print,
    printErr,
    program: env.program,
    json: config.json,
    colors: config.terminal,
  };

  const run = async (): Promise<number> => {
    if (command.action === "follow") return follow(env, process.stdin, terminal);
    return command.action === "test"
      ? test(env, command, terminal)
      : runDrillCommand(env, command, terminal);
  };

  try {
    // Every command can be abandoned: the active drill always has what it takes to reset or stop
    // it. An abandoned command keeps its connections, so that it doesn't act on their errors.
    return await raceAbort(
      signal,
      run().finally(() => env.close()),
    );
  } catch (error) {
    if (!signal.aborted) {
      printError(env, findBug(error) ? new Error(describeError(error)) : error, terminal);
    } else if (env.active()?.phase === "preparing") {
      printError(env, new DrillError((messages) => messages.incomplete), terminal);
    }
    return 1;
  }
}

/** Reads commands from stdin and writes updates to stdout, both as JSON lines, until EOF. */
async function follow(
  env: DrillEnvironment,
  input: Readable,
  { print }: Terminal,
): Promise<number> {
  const notify = (update: DrillUpdate) => print(`${JSON.stringify(update)}\n`);
  const notifyProblem = (error: unknown) => notify(describeProblem(error, env.lab.language));
  const server = new DrillServer(env, notify);
  const stdinClosed = new AbortController();
  const lines = createInterface({ input });
  lines.on("line", (line) => {
    try {
      server.execute(JSON.parse(line) as DrillCommand);
    } catch (error) {
      notifyProblem(error);
    }
  });
  lines.once("close", () => stdinClosed.abort());
  try {
    await server.run(stdinClosed.signal);
    return 0;
  } catch (error) {
    notifyProblem(error);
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
