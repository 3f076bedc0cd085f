import type { Clock } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { isAlive, readStat, signal } from "@flotilla/process/proc.ts";
import { LifecycleAction, type RunActionReply } from "@flotilla/rpc/control";
import { terminateProcess } from "@flotilla/supervisor";
import { type Cluster, findTarget } from "../cluster/index.ts";
import { type ComponentStatus, type NodeHandle, powerFailureLimit } from "../nodes/index.ts";

const RESTART_GRACE_MS = 5000;

/** Kills, pauses, resumes or restarts a component or a node. @param text the target, as `flotilla kill` takes it @throws UsageError */
export async function act(cluster: Cluster, clock: Clock, action: LifecycleAction, text: string): Promise<RunActionReply> {
  const target = await findTarget(cluster, clock, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  const atMs = clock.now();
  if (target.kind === "node") {
    const message = await actOnNode(cluster, cluster.node(target.name)!, action);
    return { components: [], message, atMs };
  }
  await Promise.all(target.components.map((component) => actOnComponent(cluster, clock, component, action)));
  const listed = target.components.map((c) => `${c.name} (pid ${c.pid})`).join(", ");
  return { components: target.components.map((c) => ({ ...c, leader: false })), message: `${PAST_TENSE[action]} ${listed}`, atMs };
}

const PAST_TENSE: Record<LifecycleAction, string> = {
  [LifecycleAction.KILL]: "killed",
  [LifecycleAction.PAUSE]: "paused",
  [LifecycleAction.RESUME]: "resumed",
  [LifecycleAction.RESTART]: "restarted",
};

/** Resolves to a message for the user. */
async function actOnNode(cluster: Cluster, node: NodeHandle, action: LifecycleAction): Promise<string> {
  switch (action) {
    case LifecycleAction.KILL: {
      cluster.setDown(node.name, true);
      await node.power.kill();
      const limit = powerFailureLimit(cluster.spec);
      return `killed ${node.name} by a power failure${limit ? `, but ${limit}` : ""}; start it with: flotilla start ${node.name}`;
    }
    case LifecycleAction.PAUSE:
      if (node.state === "dead") throw new UsageError(`${node.name} is not running; start it with: flotilla start ${node.name}`);
      await node.power.pause();
      return `paused ${node.name}; resume it with: flotilla resume ${node.name}`;
    case LifecycleAction.RESUME:
      if (node.state === "dead") return start(cluster, node);
      await node.power.resume();
      return `resumed ${node.name}`;
    case LifecycleAction.RESTART:
      await node.power.stop();
      return start(cluster, node);
  }
}

async function start(cluster: Cluster, node: NodeHandle): Promise<string> {
  cluster.setDown(node.name, false);
  await node.power.start();
  return `started ${node.name}`;
}

async function actOnComponent(cluster: Cluster, clock: Clock, component: ComponentStatus, action: LifecycleAction): Promise<void> {
  const id = component.pid > 0 ? readStat(component.pid) : undefined;
  if (!id || !isAlive(id)) throw new UsageError(`${component.name} is not running; retry, or see: flotilla logs ${component.name}`);
  switch (action) {
    case LifecycleAction.KILL:
      return signal(id, "SIGKILL");
    case LifecycleAction.PAUSE:
      return signal(id, "SIGSTOP");
    case LifecycleAction.RESUME:
      return signal(id, "SIGCONT");
    case LifecycleAction.RESTART: {
      const supervised = cluster.node(component.node)?.find(component.component);
      if (supervised) return supervised.restart(RESTART_GRACE_MS);
      // The component runs in a pod, so the kubelet restarts it.
      return terminateProcess(clock, id, RESTART_GRACE_MS);
    }
  }
}
