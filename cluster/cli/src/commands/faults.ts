import { parseDuration } from "@flotilla/base";
import { ControlService } from "@flotilla/rpc/control";
import { type Command, InvalidArgumentError } from "commander";
import type { CommandContext } from "../command-context.ts";
import { UsageError } from "../errors.ts";
import { common, count } from "./common.ts";

const duration = (text: string): number => {
  const valueMs = parseDuration(text);
  if (valueMs === undefined || valueMs <= 0)
    throw new InvalidArgumentError("Use a duration such as 30s or 5m.");
  return valueMs;
};

/** Adds the commands for single faults: inject, show and stop. */
export function faultCommands(chaos: Command, context: CommandContext): void {
  common(chaos.command("inject <fault> <targets...>"))
    .summary("Inject a fault for a limited time")
    .description(
      `Injects a fault for a limited time. Available faults:
  cut A B        network partition between two nodes
  delay A B      added latency between two nodes
  loss A B       packet loss between two nodes
  pause X        a node or component is paused
  down X         a node is powered off, or a component is killed each time it starts
  zone-outage Z  all nodes in this zone are powered off
  slow-disk X    added disk latency for the etcd member on this node
  stale-reads X  the API server on this node stops receiving watch events
With more than two nodes, cut, delay and loss affect the links between the first one and each other one.`,
    )
    .requiredOption("--for <duration>", "duration of the fault, such as 30s or 5m", duration)
    .option("--one-way", "only affect traffic from the first node to the second")
    .option(
      "--latency <duration>",
      "latency added to packets by `delay`, or to each disk write by `slow-disk`",
      duration,
      0,
    )
    .option("--percent <n>", "percentage of packets that `loss` drops", count(0, 100), 0)
    .action((action: string, targets: string[], options) =>
      context.withCluster(options, async ({ control, settings }) => {
        const request = {
          action,
          targets,
          oneWay: options.oneWay === true,
          lossPercent: options.percent,
          delayMs: options.latency,
          durationMs: options.for,
        };
        const fault = await control.call(ControlService.injectSimple, {
          ...request,
          owner: "flotilla chaos inject",
        });
        if (settings.output === "json") context.print(`${JSON.stringify(fault, null, 2)}\n`);
        else
          context.print(
            context.rewriteHints(
              `${fault.effect}; stop it early with: flotilla chaos stop ${fault.id}\n`,
            ),
          );
      }),
    );

  common(chaos.command("show <id>"))
    .summary("Show the details of an active fault")
    .action((id: string, options) =>
      context.withCluster(options, async ({ control }) => {
        const { faults } = await control.call(ControlService.listFaults, {});
        const fault = faults.find((each) => each.id === id);
        if (!fault)
          throw new UsageError(`there is no fault "${id}"; list them with: flotilla chaos ls`);
        context.print(`${JSON.stringify(fault, null, 2)}\n`);
      }),
    );

  common(chaos.command("stop [ids...]"))
    .summary("Heal faults")
    .description(
      "Heals faults. With --all, it also stops running experiments, pauses Schedules and aborts Workflows.",
    )
    .option("--all", "heal all faults, and stop anything that would inject new ones")
    .action((ids: string[], options) =>
      context.withCluster(options, async ({ control }) => {
        if (options.all ? ids.length > 0 : ids.length === 0)
          throw new UsageError("specify fault IDs from `flotilla chaos ls`, or use --all");
        const { faults, causes, problems } = await control.call(ControlService.heal, { ids });
        const lines = [...faults.map(({ id, effect }) => `healed ${id}: ${effect}`), ...causes];
        if (lines.length + problems.length === 0) lines.push("No faults.");
        context.print(lines.map((line) => `${line}\n`).join(""));
        if (problems.length > 0) throw new UsageError(problems.join("\n"));
      }),
    );
}
