import type { Clock } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { isAlive, readStat, signal } from "@flotilla/process/proc.ts";
import { type ActReply, ActRequest_Action } from "@flotilla/rpc/control";
import { terminateProcess } from "@flotilla/supervisor";
import { type Cluster, findTarget } from "../cluster/index.ts";
import type { ComponentStatus, Machine } from "../nodes/index.ts";

const RESTART_GRACE_MS = 5000;

/** Kills, pauses, resumes or restarts a component or a node. @param text the target, as `flotilla kill` takes it @throws UsageError */
export async function act(cluster: Cluster, clock: Clock, action: ActRequest_Action, text: string): Promise<ActReply> {
  const target = await findTarget(cluster, clock, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  const atMs = clock.now();
  if (target.kind === "machine") {
    const message = await actOnNode(cluster, cluster.machine(target.name)!, action);
    return { components: [], message, atMs };
  }
  await Promise.all(target.components.map((component) => actOnComponent(cluster, clock, component, action)));
  const listed = target.components.map((c) => `${c.name} (pid ${c.pid})`).join(", ");
  return { components: target.components.map((c) => ({ ...c, leader: false })), message: `${PAST_TENSE[action]} ${listed}`, atMs };
}

const PAST_TENSE: Record<ActRequest_Action, string> = {
  [ActRequest_Action.KILL]: "killed",
  [ActRequest_Action.PAUSE]: "paused",
  [ActRequest_Action.RESUME]: "resumed",
  [ActRequest_Action.RESTART]: "restarted",
};

/** Resolves to a message for the user. */
async function actOnNode(cluster: Cluster, node: Machine, action: ActRequest_Action): Promise<string> {
  switch (action) {
    case ActRequest_Action.KILL:
      cluster.setDown(node.name, true);
      await node.power.kill();
      return `killed ${node.name} and all of its processes; start it with: flotilla start ${node.name}`;
    case ActRequest_Action.PAUSE:
      if (node.state === "dead") throw new UsageError(`${node.name} is not running; start it with: flotilla start ${node.name}`);
      await node.power.pause();
      return `paused ${node.name}; resume it with: flotilla resume ${node.name}`;
    case ActRequest_Action.RESUME:
      if (node.state === "dead") return start(cluster, node);
      await node.power.resume();
      return `resumed ${node.name}`;
    case ActRequest_Action.RESTART:
      await node.power.stop();
      return start(cluster, node);
  }
}

async function start(cluster: Cluster, node: Machine): Promise<string> {
  cluster.setDown(node.name, false);
  await node.power.start();
  return `started ${node.name}`;
}

async function actOnComponent(cluster: Cluster, clock: Clock, component: ComponentStatus, action: ActRequest_Action): Promise<void> {
  const id = component.pid > 0 ? readStat(component.pid) : undefined;
  if (!id || !isAlive(id)) throw new UsageError(`${component.name} is not running; retry, or see: flotilla logs ${component.name}`);
  switch (action) {
    case ActRequest_Action.KILL:
      return signal(id, "SIGKILL");
    case ActRequest_Action.PAUSE:
      return signal(id, "SIGSTOP");
    case ActRequest_Action.RESUME:
      return signal(id, "SIGCONT");
    case ActRequest_Action.RESTART: {
      const supervised = cluster.machine(component.machine)?.find(component.component);
      if (supervised) return supervised.restart(RESTART_GRACE_MS);
      // The component runs in a pod, so the kubelet restarts it.
      return terminateProcess(clock, id, RESTART_GRACE_MS);
    }
  }
}
