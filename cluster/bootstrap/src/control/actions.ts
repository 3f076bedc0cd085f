import { UsageError } from "@flotilla/control/errors.ts";
import { LifecycleAction, type RunActionReply } from "@flotilla/rpc/control";
import type { Hosts } from "./hosts.ts";
import { type Component, checkNotOnlyConnection, delayedSignalCommand, signalCommand } from "./processes.ts";

const SIGNALS = {
  [LifecycleAction.KILL]: ["KILL", "killed"],
  [LifecycleAction.PAUSE]: ["STOP", "paused"],
  [LifecycleAction.RESUME]: ["CONT", "resumed"],
  // The kubelet restarts the component, and the supervisor restarts the kubelet.
  [LifecycleAction.RESTART]: ["TERM", "restarted"],
} as const;

/**
 * Kills, pauses, resumes or restarts components.
 * @throws UsageError if one isn't running
 */
export async function actOn(hosts: Hosts, components: Component[], action: LifecycleAction): Promise<Omit<RunActionReply, "atMs">> {
  const [signal, done] = SIGNALS[action];
  const names: string[] = [];
  for (const each of components) {
    const { component, node, name } = each;
    // Commands reach a remote host through its kubelet and run in its pod-network pod.
    const carriesConnection = ["kubelet", "pod-network"].includes(component) && node !== hosts.self;
    if (signal === "STOP" || signal === "CONT") checkNotOnlyConnection(each, hosts.self);
    const pids = (await hosts.run(node, carriesConnection ? delayedSignalCommand(signal, each) : signalCommand(signal, each))).trim();
    if (!pids) throw new UsageError(`${name} is not running`);
    names.push(`${name} (pid ${pids.replaceAll("\n", ", ")})`);
  }
  return { components, message: `${done} ${names.join(", ")}` };
}
