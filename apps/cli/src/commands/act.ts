import { ActRequest_Action, ControlService } from "@flotilla/rpc/gen/flotilla/control/v1/control.ts";
import type { Command } from "commander";
import type { CommandContext } from "../command-context.ts";
import { common } from "./common.ts";

const ACTIONS: [string, ActRequest_Action, string][] = [
  ["kill", ActRequest_Action.KILL, "SIGKILL a component, or everything on a machine"],
  ["pause", ActRequest_Action.PAUSE, "freeze a component or a machine (SIGSTOP)"],
  ["resume", ActRequest_Action.RESUME, "let a paused one go on"],
  ["restart", ActRequest_Action.RESTART, "end a component or a machine in order and start it again"],
];

const TARGETS = `
A target is a machine (worker1), a component on one (etcd@cp1, kubelet@worker2), a pod
(pod/NAME, pod/NAMESPACE/NAME), or a leader (etcd-leader, scheduler-leader,
controller-manager-leader). If there is no leader right now, a cluster on one host
waits for one for up to 10 seconds.`;

/** Adds the commands that act on machines: kill, pause, resume and restart. */
export function actCommands(program: Command, context: CommandContext): void {
  for (const [name, action, summary] of ACTIONS) {
    common(program.command(`${name} <target>`))
      .summary(summary)
      .description(`${summary}.\n${TARGETS}`)
      .option("-n, --namespace <namespace>", "the namespace of pod/NAME (default: that of your kubectl context)")
      .action((given: string, options) =>
        context.withCluster(options, async ({ control, settings, meantNamespace }) => {
          const pod = /^pod\/([^/]+)$/.exec(given)?.[1];
          const target = pod === undefined ? given : `pod/${await meantNamespace(options.namespace)}/${pod}`;
          const reply = await control.call(ControlService.act, { action, target });
          if (settings.output === "json")
            context.print(`${JSON.stringify({ action: name, target, components: reply.components }, null, 2)}\n`);
          else context.print(context.spell(`${reply.message}\n`));
        }),
      );
  }
}
