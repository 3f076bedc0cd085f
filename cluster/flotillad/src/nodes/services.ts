import { readFileSync, statSync } from "node:fs";
import { UsageError } from "@flotilla/control/errors.ts";
import { NodeServiceRequest_Action as Action, type NodeService, NodeService_State as State } from "@flotilla/rpc/control";
import { inspect, type Supervised } from "@flotilla/supervisor";

const STOP_GRACE_MS = 5000;

/**
 * Implements `systemctl` on a node: applies an action to one of its supervised processes, and returns the state of all of them.
 * @param commandOf returns a service's command line, without the prefix that enters the node
 * @throws UsageError if there is no such service
 */
export async function controlServices(
  services: readonly Supervised[],
  { action, name }: { action: Action; name: string },
  commandOf: (name: string) => string[],
): Promise<NodeService[]> {
  if (action !== Action.LIST) {
    const service = services.find(({ spec }) => spec.component === name);
    if (!service) throw new UsageError(`there is no service "${name}"`);
    if (action === Action.STOP) await service.stop(STOP_GRACE_MS);
    else if (action === Action.RESTART || !service.process) await service.restart(STOP_GRACE_MS);
  }
  return services.map(({ spec, process, isRestarting }) => ({
    name: spec.component,
    state: process ? State.RUNNING : isRestarting ? State.RESTARTING : State.STOPPED,
    pid: process ? pidOnNode(process.pid) : 0,
    // The record is written when the process starts.
    sinceMs: process ? Math.floor(statSync(spec.recordFile, { throwIfNoEntry: false })?.mtimeMs ?? 0) : 0,
    command: commandOf(spec.component),
    logFile: spec.logFile,
  }));
}

/** Returns a process's pid in the node's PID namespace, or 0 if it runs outside of it. See NSpid in proc_pid_status(5). */
function pidOnNode(pid: number): number {
  const status = inspect(() => readFileSync(`/proc/${pid}/status`, "utf8")) ?? "";
  return Number(/^NSpid:\t\d+\t(\d+)/m.exec(status)?.[1] ?? 0);
}
