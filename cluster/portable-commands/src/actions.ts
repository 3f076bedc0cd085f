import type { CommandContext } from "@flotilla/cluster-client/command-context.ts";
import { ControlService, LifecycleAction } from "@flotilla/rpc/control";
import type { Command } from "commander";
import { common } from "./common.ts";

const ACTIONS: [string, LifecycleAction, string][] = [
  ["kill", LifecycleAction.KILL, "Kill a component (SIGKILL), or cut a node's power"],
  ["pause", LifecycleAction.PAUSE, "Pause a component or node (SIGSTOP)"],
  ["resume", LifecycleAction.RESUME, "Resume a paused component or node"],
  ["restart", LifecycleAction.RESTART, "Gracefully restart a component or node"],
];

const TARGETS = `
A target is a node (worker1), a component on a node (etcd@cp1, kubelet@worker2), a pod
(pod/NAME, pod/NAMESPACE/NAME), or a leader (etcd-leader, scheduler-leader,
controller-manager-leader). If there is currently no leader, a single-host cluster
waits up to 10 seconds for one to be elected.`;

/** Adds kill, pause, resume and restart. */
export function actCommands(program: Command, context: CommandContext): void {
  for (const [name, action, summary] of ACTIONS) {
    common(program.command(`${name} <target>`))
      .summary(summary)
      .description(`${summary}.\n${TARGETS}`)
      .option(
        "-n, --namespace <namespace>",
        "the namespace of pod/NAME (default: from your kubectl context)",
      )
      .action((arg: string, options) =>
        context.withCluster(options, async ({ control, settings, resolveNamespace }) => {
          const pod = /^pod\/([^/]+)$/.exec(arg)?.[1];
          const target =
            pod === undefined ? arg : `pod/${await resolveNamespace(options.namespace)}/${pod}`;
          const reply = await control.call(ControlService.runAction, { action, target });
          if (settings.output === "json") {
            context.print(
              `${JSON.stringify({ action: name, target, components: reply.components }, null, 2)}\n`,
            );
          } else {
            context.print(context.rewriteHints(`${reply.message}\n`));
          }
        }),
      );
  }
}
