import { table } from "@flotilla/base";
import type { CommandContext } from "@flotilla/cluster-client/command-context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { ControlService, type NodeStatus, type StatusReply } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { common } from "./common.ts";

/** Adds status and logs. */
export function statusCommands(program: Command, context: CommandContext): void {
  common(program.command("status"))
    .summary("Show the status of nodes and components")
    .action((options) =>
      context.withCluster(options, async ({ control, settings }) => {
        const status = await control.call(ControlService.status, {});
        context.print(
          settings.output === "json"
            ? `${JSON.stringify(toJson(status), null, 2)}\n`
            : toText(status),
        );
      }),
    );

  common(program.command("logs <component>"))
    .summary("Print the logs of a component")
    .option("-f, --follow", "stream the logs")
    .option(
      "-p, --previous",
      "show the log of the component's previous container, for example after a crash",
    )
    .option("--tail <n>", "print only the last n lines", "-1")
    .action((target: string, options) =>
      context.withCluster(options, async ({ control }) => {
        const tailLines = Number(options.tail);
        if (!Number.isInteger(tailLines)) {
          throw new UsageError(`--tail "${options.tail}": use an integer`);
        }
        const request = {
          target,
          follow: options.follow === true,
          tailLines,
          previous: options.previous === true,
        };
        for await (const { data } of control.replies(ControlService.logs, request)) {
          context.print(data.toString("utf8"));
        }
      }),
    );
}

function toJson(status: StatusReply): object {
  const { config, state, server, nodes, components, warnings } = status;
  const groups = hollowGroups(status);

  return {
    name: config?.name,
    state,
    server,
    services: servicesUrl(status),
    distribution: status.distribution,
    proxyMode: status.proxyMode,
    failoverShortcuts: status.failoverShortcuts,
    nodes: nodes
      .filter(isReal)
      .map(({ name, role, address, state, runtime }) => ({ name, role, address, state, runtime })),
    ...(groups.length > 0 ? { hollowNodes: groups } : {}),
    components: components.map(({ name, component, node, pid, state, restarts, leader }) => ({
      name,
      component,
      node,
      pid,
      state,
      restarts,
      leader,
    })),
    ...(config?.dockerEndpoint && { dockerEndpoint: config.dockerEndpoint }),
    ...(config?.registryPort && { registry: `localhost:${config.registryPort}` }),
    ...(warnings.length > 0 ? { warnings } : {}),
  };
}

const isReal = ({ pool }: NodeStatus): boolean => !pool;

/**
 * Summarizes the hollow nodes of each pool and zone. `ready` and `pods` are what an API server last
 * reported.
 */
function hollowGroups({ nodes, census }: StatusReply) {
  const hollow = nodes.filter((node) => !isReal(node));
  return [...Map.groupBy(hollow, ({ pool, zone }) => `${pool}/${zone}`).values()].map((members) => {
    const { pool = "", zone = "" } = members[0]!;
    const { ready = 0, pods = 0 } =
      census?.groups.find((group) => group.pool === pool && group.zone === zone) ?? {};
    const states = Object.fromEntries(
      [...Map.groupBy(members, ({ state }) => state)].map(([state, { length }]) => [state, length]),
    );
    return { pool, zone, nodes: members.length, states, ready, pods };
  });
}

/** Returns the URL of the Service proxy. Empty until the cluster has found a free port. */
const servicesUrl = ({ config }: StatusReply): string =>
  config?.servicesPort ? `http://localhost:${config.servicesPort}` : "";

function toText(status: StatusReply): string {
  const services = servicesUrl(status);
  const nodes = status.nodes
    .filter(isReal)
    .map((each) => [each.name, each.role, each.address, each.state, each.runtime]);
  const groups = hollowGroups(status).map(({ pool, zone, nodes, states, ready, pods }) => {
    const counts = Object.entries(states).map(([state, count]) =>
      count === nodes ? state : `${count} ${state}`,
    );
    return [pool, zone || "-", `${ready}/${nodes}`, counts.join(", "), String(pods)];
  });

  const components = status.components.map((c) => [
    `${c.component}@${c.node}`,
    c.pid ? String(c.pid) : "-",
    // Without a process ID, only the API has reported on it, and it may not be running at all.
    c.state === "not ready" && c.pid ? "running, not ready" : c.state,
    String(c.restarts),
    c.leader ? "leader" : "",
  ]);

  return [
    `Cluster "${status.config?.name}" (${status.state}), API at ${status.server}${services && `, Services at ${services}`}\n`,
    status.config?.registryPort ? `Registry: localhost:${status.config.registryPort}\n` : "",
    `Components: ${status.distribution}\n`,
    status.proxyMode ? `Proxy mode: ${status.proxyMode}\n` : "",
    `Failover shortcuts: ${status.failoverShortcuts.join(", ") || "none"}\n\n`,
    table([["NODE", "ROLE", "ADDRESS", "STATE", "RUNTIME"], ...nodes]),
    "\n",
    ...(groups.length > 0
      ? [table([["HOLLOW POOL", "ZONE", "READY", "STATE", "PODS"], ...groups]), "\n"]
      : []),
    table([["COMPONENT", "PID", "STATE", "RESTARTS", ""], ...components]),
    ...(status.warnings.length > 0
      ? ["\n", ...status.warnings.map((warning) => `Warning: ${warning}\n`)]
      : []),
  ].join("");
}
