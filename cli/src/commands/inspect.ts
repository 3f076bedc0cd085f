import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { openBrowser } from "@flotilla/cluster-client/open-browser.ts";
import { serviceCommand, statusCommands } from "@flotilla/portable-commands";
import { common } from "@flotilla/portable-commands/common.ts";
import { ControlService } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { httpsUrl, withServer } from "../kubeconfig-server.ts";

/** Adds the commands that only show information: status, logs, kubeconfig, open and service. */
export function inspectCommands(program: Command, context: Context): void {
  statusCommands(program, context);
  common(program.command("kubeconfig"))
    .summary("Print the cluster's kubeconfig")
    .option(
      "--server <url>",
      "URL of the API server, if not 127.0.0.1: https://HOST:PORT",
      httpsUrl,
    )
    .action((options) =>
      withControl(context, options, async ({ control }) => {
        const { yaml } = await control.call(ControlService.kubeconfig, {});
        context.print(options.server === undefined ? yaml : withServer(yaml, options.server));
      }),
    );

  common(program.command("open"))
    .summary("Open the dashboard in your browser")
    .description(
      "Opens the dashboard in your browser and prints its URL. Anyone who has the URL can control the cluster.",
    )
    .option("--print", "only print the URL")
    .action((options) =>
      withControl(context, options, async ({ control, settings }) => {
        const { url } = await control.call(ControlService.dashboard, { once: false });
        context.print(settings.output === "json" ? `${JSON.stringify({ url })}\n` : `${url}\n`);
        if (!options.print) {
          await openBrowser((await control.call(ControlService.dashboard, { once: true })).url);
        }
      }),
    );
  serviceCommand(program, context);
}
