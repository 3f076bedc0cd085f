import { findBug } from "@flotilla/base";
import {
  containerCommands,
  replaceHintsForCompose,
} from "@flotilla/cluster-client/container-hints.ts";
import type { Context } from "@flotilla/cluster-client/context.ts";
import { describeError } from "@flotilla/process/terminal.ts";
import { COMMANDS } from "./commands/index.ts";
import { buildHostConfig, type LabRunnerConfig, type LearnerOptions } from "./config.ts";
import { LabError } from "./errors.ts";
import { HostLabEnvironment } from "./host/host-environment.ts";
import { checkLearnerCluster } from "./host/learner-cluster.ts";
import { Screen } from "./screen/screen.ts";

export interface LabOptions extends LearnerOptions {
  subcommand: keyof typeof COMMANDS;
  /** The subcommand's arguments, such as the lab to start. */
  args?: string[];
  /** Whether `status` keeps watching until the lab is complete. */
  watch?: boolean;
  /** The file that `results` writes. */
  file?: string;
  /** How many seconds a step of `test` may take after its solution. */
  timeout?: number;
  /** Whether `test` saves what it observes as upstream's behavior. */
  record?: boolean;
}

/** With the default failover timing, it takes 50 s until a silent node is NotReady. */
const DEFAULT_TIMEOUT_SECONDS = 120;
/** The subcommands that don't start the cluster's flotillad. */
const OFFLINE: LabOptions["subcommand"][] = ["ls", "results", "verify", "observe"];

/**
 * Runs one subcommand of `flotilla lab`, and resolves to its exit code.
 * @throws NoClusterError or UsageError if it can't begin
 */
export async function runLab(context: Context, options: LabOptions): Promise<number> {
  const { hostEnv, clock, random, log, print, printErr, signal } = context;
  const { subcommand, args = [], watch = false, file = "", record = false } = options;

  const hints = containerCommands(hostEnv, "");
  if (subcommand === "start" && hints) {
    printErr(
      `In a shell of the container, commands are shorter, and kubectl knows the lab's namespace: ${hints.shell}\n\n`,
    );
  }
  if (!OFFLINE.includes(subcommand)) {
    await checkLearnerCluster(context, options, "labs", subcommand);
  }
  if (signal.aborted) return 1;

  const limitMs = (options.timeout ?? DEFAULT_TIMEOUT_SECONDS) * 1000;
  const config: LabRunnerConfig = {
    ...buildHostConfig(hostEnv, options),
    args,
    watch,
    file,
    limitMs,
    record,
  };
  const screen = new Screen(config, print);
  const labEnv = new HostLabEnvironment({ clock, random, log }, config);
  try {
    return await COMMANDS[subcommand]({ labEnv, screen, input: process.stdin, signal });
  } catch (error) {
    if (findBug(error)) {
      printErr(`flotilla: ${describeError(error)}\n`);
    } else {
      const message = LabError.formatMessage(error, config.language);
      // `printErr` wouldn't recognize a command after the screen has wrapped it.
      const advice = replaceHintsForCompose(message, hostEnv.removal);
      new Screen(config, printErr).printMarkdown(`flotilla: ${advice}`);
    }
    return 1;
  } finally {
    labEnv.close();
  }
}
