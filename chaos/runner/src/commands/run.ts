import { createInterface } from "node:readline/promises";
import { getOwnInstall } from "@flotilla/cluster-client/cluster-build.ts";
import { formatFileHint } from "@flotilla/cluster-client/container-hints.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { getAdminKubeconfig } from "@flotilla/cluster-client/context-files.ts";
import {
  getExamplesDirectory,
  getReportDirectory,
  getRunningDirectory,
} from "@flotilla/cluster-client/experiment-paths.ts";
import type {
  CommonOptions,
  HostEnvironment,
  Settings,
} from "@flotilla/cluster-client/settings.ts";
import { describeError } from "@flotilla/process/terminal.ts";
import { type ChaosDeps, runFiles } from "../app.ts";
import { EXIT_CODES } from "../measure/verdict.ts";
import { experimentFile } from "./experiment-file.ts";

/** The options that `flotilla chaos run` and `flotilla chaos explore` share. */
export interface ExperimentOptions extends CommonOptions {
  allowHostCommands?: boolean;
  report?: string;
  runs?: number;
  seed?: number;
}

export interface RunOptions extends ExperimentOptions {
  /** Experiment files, directories of them, or names of built-in experiments. */
  files: string[];
  discard?: boolean;
}

/**
 * Runs `flotilla chaos run`, and resolves to the exit code of the worst verdict.
 * @throws NoClusterError, or UsageError if a file doesn't exist
 */
export function runExperiments(context: Context, options: RunOptions): Promise<number> {
  const { hostEnv } = context;

  return withControl(context, options, async ({ settings }) => {
    const program = [hostEnv.command, ...settings.selectionFlags].join(" ");
    const config = {
      ...buildRunConfig(hostEnv, settings, options),
      files: options.files.map((file) => experimentFile(file, getExamplesDirectory(hostEnv))),
      controlSocket: settings.controlSocket,
      running: getRunningDirectory(settings),
      undo: { discard: options.discard ?? false, program },
    };

    // An error must not get the exit code of a verdict.
    const code = await runFiles(buildChaosDeps(context), config).catch((error) => {
      context.printErr(`flotilla: ${describeError(error)}\n`);
      return EXIT_CODES.aborted;
    });
    context.printErr(formatFileHint(hostEnv, config.reports));
    return code;
  });
}

/** Returns the command that runs an experiment on this cluster, without the file argument. */
export const formatRunCommand = ({ command }: HostEnvironment, settings: Settings): string =>
  [command, "chaos run", ...settings.selectionFlags].join(" ");

/** Returns the configuration that runs and searches share. It has no control socket. */
export function buildRunConfig(
  hostEnv: HostEnvironment,
  settings: Settings,
  options: ExperimentOptions,
) {
  return {
    kubeconfig: getAdminKubeconfig(settings),
    reports: getReportDirectory(settings, options.report),
    runs: options.runs,
    seed: options.seed,
    allowHostCommands: options.allowHostCommands ?? false,
    env: hostEnv.variables,
    install: getOwnInstall(hostEnv),
  };
}

export function buildChaosDeps({ hostEnv, clock, random, log, print, signal }: Context): ChaosDeps {
  return {
    clock,
    random,
    log,
    print,
    signal,
    prompt: hostEnv.isInteractive ? promptOnce : undefined,
  };
}

/**
 * Resolves to "" at the end of the input. Without `terminal: false`, Ctrl-C wouldn't interrupt the
 * process.
 */
async function promptOnce(question: string, signal: AbortSignal): Promise<string> {
  process.stdout.write(question);
  for await (const line of createInterface({ input: process.stdin, terminal: false, signal })) {
    return line;
  }
  return "";
}
