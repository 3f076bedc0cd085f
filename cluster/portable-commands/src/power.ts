import { type CommandContext, display } from "@flotilla/cluster-client/command-context.ts";
import type { CommonOptions } from "@flotilla/cluster-client/settings.ts";
import { ControlService } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { common, count } from "./common.ts";

/** Hooks that run after an entire cluster was stopped or started. */
export interface ClusterPowerHooks {
  /** Returns the data directory. */
  stopped(options: CommonOptions): Promise<string>;
  started(options: CommonOptions, kubeconfig: string): Promise<void>;
}

/** Adds the commands that power nodes off and on: stop and start. */
export function powerCommands(
  program: Command,
  context: CommandContext,
  hooks: ClusterPowerHooks,
): void {
  common(program.command("stop [node]"))
    .summary("Stop a cluster or a node, keeping its data")
    .action((node: string | undefined, options) =>
      context.withCluster(options, async ({ control }) => {
        await control.callWithProgress(ControlService.stop, { node: node ?? "" }, display(context));
        const startCommand = node ? `flotilla start ${node}` : "flotilla start";
        context.printErr(
          node
            ? `Start it with: ${startCommand}\n`
            : `Stopped; its data is in ${await hooks.stopped(options)}. Start it with: ${startCommand}\n`,
        );
      }),
    );

  common(program.command("start [node]"))
    .summary("Start a stopped cluster, or a stopped or killed node")
    .option("--timeout <seconds>", "how long to wait for the cluster", count(1, 86_400), 120)
    .action((node: string | undefined, options) =>
      context.withCluster(options, async ({ control }) => {
        const request = { node: node ?? "", timeoutMs: options.timeout * 1000 };
        await control.callWithProgress(ControlService.start, request, display(context));
        if (node) return;
        const { yaml } = await control.call(ControlService.kubeconfig, {});
        await hooks.started(options, yaml);
      }),
    );
}
