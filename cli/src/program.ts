import type { Context } from "@flotilla/cluster-client/context.ts";
import { isLocked } from "@flotilla/cluster-client/drill-lock.ts";
import { withApi } from "@flotilla/cluster-client/why/with-api.ts";
import { actCommands, createProgram, runCommands, whyCommand } from "@flotilla/portable-commands";
import type { Command } from "commander";
import { hostCommands } from "./commands/bootstrap.ts";
import { chaosCommands } from "./commands/chaos.ts";
import { checkCommand } from "./commands/check.ts";
import { cloudCommands } from "./commands/cloud.ts";
import { clusterCommands } from "./commands/cluster.ts";
import { completionCommands } from "./commands/completion.ts";
import { doctorCommand } from "./commands/doctor.ts";
import { hostDrillCommands } from "./commands/drill-host.ts";
import { envtestCommand } from "./commands/envtest.ts";
import { exportCommands } from "./commands/export.ts";
import { federationCommands } from "./commands/federation.ts";
import { imageCommands } from "./commands/image.ts";
import { inspectCommands } from "./commands/inspect.ts";
import { labCommands } from "./commands/lab.ts";
import { nodeExecCommands } from "./commands/node-exec.ts";
import { snapshotCommands } from "./commands/snapshot.ts";
import { timelineCommand } from "./commands/timeline.ts";
import { type ContextOptions, createContext } from "./create-context.ts";
import { configureHelp } from "./help.ts";

/** Adds all commands. */
function addCommands(program: Command, context: Context): void {
  clusterCommands(program, context);
  snapshotCommands(program, context);
  inspectCommands(program, context);
  timelineCommand(program, context);
  doctorCommand(program, context);
  exportCommands(program, context);
  actCommands(program, context);
  nodeExecCommands(program, context);
  imageCommands(program, context);
  cloudCommands(program, context);
  federationCommands(program, context);
  checkCommand(program, context);
  chaosCommands(program, context);
  whyCommand(program, context, {
    locale: context.hostEnv.locale,
    isLocked: ({ settings }) => isLocked(settings),
    withApi: ({ settings }, callback) => withApi(context.clock, settings.stateDir, callback),
  });
  labCommands(program, context);
  hostDrillCommands(program, context);
  hostCommands(program, context);
  envtestCommand(program, context);
  completionCommands(program, context);
  configureHelp(program);
}

/** Returns all commands without running any. The CLI reference is generated from them. */
export function commandTree(options: ContextOptions): Command {
  const context = createContext(options);
  return createProgram(context, (program) => addCommands(program, context));
}

/** Runs one command line and resolves to the exit code. */
export function runProgram(options: ContextOptions, argv: readonly string[]): Promise<number> {
  const context = createContext(options);
  return runCommands(context, (program) => addCommands(program, context), argv);
}
