import { UsageError } from "@flotilla/control/errors.ts";
import { type ActReply, ActRequest_Action } from "@flotilla/rpc/control";
import type { Hosts } from "./hosts.ts";
import { type Component, checkWay, signalCommand, signalWay } from "./processes.ts";

const SIGNALS = {
  [ActRequest_Action.KILL]: ["KILL", "killed"],
  [ActRequest_Action.PAUSE]: ["STOP", "paused"],
  [ActRequest_Action.RESUME]: ["CONT", "resumed"],
  // The kubelet starts it again, and Flotilla's keeper starts the kubelet.
  [ActRequest_Action.RESTART]: ["TERM", "restarted"],
} as const;

/** Kills, pauses or restarts components of hosts. @throws UsageError if one doesn't run */
export async function actOn(hosts: Hosts, components: Component[], action: ActRequest_Action): Promise<Omit<ActReply, "atMs">> {
  const [signal, done] = SIGNALS[action];
  const names: string[] = [];
  for (const each of components) {
    const { component, machine, name } = each;
    // Commands get to another host by its kubelet, and run in its pod of pod-network.
    const isWay = ["kubelet", "pod-network"].includes(component) && machine !== hosts.self;
    if (signal === "STOP" || signal === "CONT") checkWay(each, hosts.self);
    const pids = (await hosts.run(machine, isWay ? signalWay(signal, each) : signalCommand(signal, each))).trim();
    if (!pids) throw new UsageError(`${name} does not run right now`);
    names.push(`${name} (pid ${pids.replaceAll("\n", ", ")})`);
  }
  return { components, message: `${done} ${names.join(", ")}` };
}
