import { ControlService } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { type CommandContext, display } from "../command-context.ts";
import type { CommonOptions } from "../settings.ts";
import { common, count } from "./common.ts";

/** What follows on this machine when a whole cluster was stopped or started. */
export interface WholeCluster {
  /** Returns the folder that has the data. */
  stopped(options: CommonOptions): Promise<string>;
  started(options: CommonOptions, kubeconfig: string): Promise<void>;
}

/** Adds the commands that switch machines off and on: stop and start. */
export function powerCommands(program: Command, context: CommandContext, whole: WholeCluster): void {
  common(program.command("stop [node]"))
    .summary("Stop a cluster or a node, keeping its data")
    .action((machine: string | undefined, options) =>
      context.withCluster(options, async ({ control }) => {
        await control.follow(ControlService.stop, { machine: machine ?? "" }, display(context));
        const goOn = machine ? `flotilla start ${machine}` : "flotilla start";
        context.tell(
          machine ? `Start it with: ${goOn}\n` : `Stopped; its data is in ${await whole.stopped(options)}. Start it with: ${goOn}\n`,
        );
      }),
    );

  common(program.command("start [node]"))
    .summary("Start a stopped cluster, or a stopped or killed node")
    .option("--timeout <seconds>", "how long to wait for the cluster", count(1, 86_400), 120)
    .action((machine: string | undefined, options) =>
      context.withCluster(options, async ({ control }) => {
        const request = { machine: machine ?? "", timeoutMs: options.timeout * 1000 };
        await control.follow(ControlService.start, request, display(context));
        if (machine) return;
        const { yaml } = await control.call(ControlService.kubeconfig, {});
        await whole.started(options, yaml);
      }),
    );
}
