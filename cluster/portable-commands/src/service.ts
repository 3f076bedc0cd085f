import { table } from "@flotilla/base";
import type { CommandContext } from "@flotilla/cluster-client/command-context.ts";
import { ControlService } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { common } from "./common.ts";

/** Adds `flotilla service`. */
export function serviceCommand(program: Command, context: CommandContext): void {
  common(program.command("service <name>"))
    .summary("Expose a Service on this host")
    .description(
      "Opens a port on this host for each TCP port of a service, and prints the URLs. They work as long as the cluster runs, and again after a restart.",
    )
    .option(
      "-n, --namespace <namespace>",
      "the service's namespace (default: from your kubectl context)",
    )
    .option("--url", "print only the URL")
    .action((name: string, options) =>
      context.withCluster(options, async ({ control, settings, resolveNamespace }) => {
        const namespace = await resolveNamespace(options.namespace);
        const { urls } = await control.call(ControlService.serviceUrl, {
          namespace,
          name,
          colocated: false,
        });

        if (settings.output === "json") {
          context.print(`${JSON.stringify({ urls })}\n`);
        } else if (options.url) {
          context.print(`${urls.join("\n")}\n`);
        } else {
          context.print(
            table([["NAMESPACE", "NAME", "URL"], ...urls.map((url) => [namespace, name, url])]),
          );
          context.printErr(
            "This works until the cluster is stopped, and again when it is started again.\n",
          );
        }
      }),
    );
}
