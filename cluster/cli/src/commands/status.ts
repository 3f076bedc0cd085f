import { table } from "@flotilla/base";
import { ControlService, type StatusReply } from "@flotilla/rpc/control";
import type { Command } from "commander";
import type { CommandContext } from "../command-context.ts";
import { UsageError } from "../errors.ts";
import { common } from "./common.ts";

/** Adds status and logs. */
export function statusCommands(program: Command, context: CommandContext): void {
  common(program.command("status"))
    .summary("Show the status of nodes and components")
    .action((options) =>
      context.withCluster(options, async ({ control, settings }) => {
        const status = await control.call(ControlService.status, {});
        context.print(settings.output === "json" ? `${JSON.stringify(toJson(status), null, 2)}\n` : toText(status));
      }),
    );

  common(program.command("logs <component>"))
    .summary("Print the logs of a component")
    .option("-f, --follow", "stream the logs")
    .option("-p, --previous", "show the log of the component's previous container, for example after a crash")
    .option("--tail <n>", "print only the last n lines", "-1")
    .action((target: string, options) =>
      context.withCluster(options, async ({ control }) => {
        const tailLines = Number(options.tail);
        if (!Number.isInteger(tailLines)) throw new UsageError(`--tail "${options.tail}": use an integer`);
        const request = { target, follow: options.follow === true, tailLines, previous: options.previous === true };
        for await (const { data } of control.replies(ControlService.logs, request)) context.print(data.toString("utf8"));
      }),
    );
}

function toJson(status: StatusReply): object {
  const { config, state, server, nodes, components, warnings } = status;
  return {
    name: config?.name,
    state,
    server,
    services: servicesUrl(status),
    failoverShortcuts: status.failoverShortcuts,
    nodes: nodes.map(({ name, role, address, state, runtime }) => ({ name, role, address, state, runtime })),
    components: components.map(({ name, component, node, pid, state, restarts, leader }) => ({
      name,
      component,
      node,
      pid,
      state,
      restarts,
      leader,
    })),
    ...(warnings.length > 0 ? { warnings } : {}),
  };
}

/** The URL of the Service proxy. Empty until the cluster has found a free port. */
const servicesUrl = ({ config }: StatusReply): string => (config?.servicesPort ? `http://localhost:${config.servicesPort}` : "");

function toText(status: StatusReply): string {
  const services = servicesUrl(status);
  const nodes = status.nodes.map((each) => [each.name, each.role, each.address, each.state, each.runtime]);
  const components = status.components.map((c) => [
    `${c.component}@${c.node}`,
    c.pid ? String(c.pid) : "-",
    c.state,
    String(c.restarts),
    c.leader ? "leader" : "",
  ]);
  return [
    `Cluster "${status.config?.name}" (${status.state}), API at ${status.server}${services && `, Services at ${services}`}\n`,
    `Failover shortcuts: ${status.failoverShortcuts.join(", ") || "none"}\n\n`,
    table([["NODE", "ROLE", "ADDRESS", "STATE", "RUNTIME"], ...nodes]),
    "\n",
    table([["COMPONENT", "PID", "STATE", "RESTARTS", ""], ...components]),
    ...(status.warnings.length > 0 ? ["\n", ...status.warnings.map((warning) => `Warning: ${warning}\n`)] : []),
  ].join("");
}
