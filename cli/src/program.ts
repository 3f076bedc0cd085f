import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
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
import { groupCommands } from "./help.ts";
import { addComposeProject, rewriteHints } from "./hints.ts";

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
  groupCommands(program);
}

type BaseContext = Omit<Context, "rewriteHints" | "selected" | "withCluster">;

function createContext(base: BaseContext): Context {
  const selected = { flags: [] };
  const { command, removal } = base.hostEnv;
  const rewrite = (text: string) =>
    addComposeProject(rewriteHints(text, command, selected.flags), removal);
  const context: Context = {
    ...base,
    selected,
    rewriteHints: rewrite,
    printErr: (text) => base.printErr(rewrite(text)),
    withCluster: (options, callback) => withControl(context, options, callback),
  };
  return context;
}

/** Returns all commands without running any. The CLI reference is generated from them. */
export function commandTree(base: BaseContext): Command {
  const context = createContext(base);
  return createProgram(context, (program) => addCommands(program, context));
}

/** Runs one command line and resolves to the exit code. */
export function runProgram(base: BaseContext, argv: readonly string[]): Promise<number> {
  const context = createContext(base);
  return runCommands(context, (program) => addCommands(program, context), argv);
}
