import type { Context } from "@flotilla/cluster-client/context.ts";
import { runDoctor } from "@flotilla/cluster-client/daemon.ts";
import { readSettings } from "@flotilla/cluster-client/settings.ts";
import { common } from "@flotilla/portable-commands/common.ts";
import type { Command } from "commander";
import { addClusterFlags } from "./cluster-flags.ts";
import { buildClusterRequest, readConfigFile } from "./cluster-request.ts";

/**
 * Adds the command `doctor`. The checks are in flotillad, which also runs them for `up` and
 * `start`.
 */
export function doctorCommand(program: Command, context: Context): void {
  addClusterFlags(common(program.command("doctor")), { only: "runtime" })
    .summary("Check this host's prerequisites")
    .description(
      "Checks whether this host can run the cluster, or a new one if there is none, and prints a remedy for each problem. It changes nothing. Exits with 1 if there is an error, and with 0 if there are only warnings.",
    )
    .option(
      "--config <file>",
      "check the nodes, ports and CIDRs of this cluster file; - reads it from stdin",
    )
    .action(async (options) => {
      const file = options.config === undefined ? undefined : readConfigFile(options.config);
      const settings = readSettings(
        { ...options, name: options.name ?? file?.name },
        context.hostEnv,
      );
      context.selected.flags = settings.selectionFlags;

      const { report, hasErrors } = await runDoctor(
        settings,
        context.hostEnv,
        buildClusterRequest(context, { ...options, name: settings.name }, file),
      );
      context.print(context.rewriteHints(report));
      if (hasErrors) process.exitCode = 1;
    });
}
