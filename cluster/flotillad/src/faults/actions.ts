import type { Clock } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { LifecycleAction, type RunActionReply } from "@flotilla/rpc/control";
import { NodeAgentService, PowerRequest_Action } from "@flotilla/rpc/node";
import { type Cluster, findTarget } from "../cluster/index.ts";
import { type ComponentStatus, type NodeHandle, powerFailureLimit } from "../nodes/index.ts";

/** Kills, pauses, resumes or restarts a component or a node. @param text the target, as `flotilla kill` takes it @throws UsageError */
export async function act(cluster: Cluster, clock: Clock, action: LifecycleAction, text: string): Promise<RunActionReply> {
  const target = await findTarget(cluster, clock, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  const atMs = clock.now();
  if (target.kind === "node") {
    const message = await actOnNode(cluster, cluster.requireNode(target.name), action);
    return { components: [], message, atMs };
  }
  await Promise.all(target.components.map((component) => actOnComponent(cluster, component, action)));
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
      await node.powerOff(PowerRequest_Action.CUT);
      const limit = powerFailureLimit(cluster.spec);
      return `killed ${node.name} by a power failure${limit ? `, but ${limit}` : ""}; start it with: flotilla start ${node.name}`;
    }
    case LifecycleAction.PAUSE:
      if (node.state === "dead") throw new UsageError(`${node.name} is not running; start it with: flotilla start ${node.name}`);
      await node.power(PowerRequest_Action.PAUSE);
      return `paused ${node.name}; resume it with: flotilla resume ${node.name}`;
    case LifecycleAction.RESUME:
      if (node.state === "dead") return start(cluster, node);
      await node.power(PowerRequest_Action.RESUME);
      return `resumed ${node.name}`;
    case LifecycleAction.RESTART:
      await node.powerOff(PowerRequest_Action.SHUT_DOWN);
      return start(cluster, node);
  }
}

async function start(cluster: Cluster, node: NodeHandle): Promise<string> {
  cluster.setDown(node.name, false);
  await node.start();
  return `started ${node.name}`;
}

async function actOnComponent(cluster: Cluster, { name, node, component }: ComponentStatus, action: LifecycleAction): Promise<void> {
  const target = { $case: "component", value: component } as const;
  const { processes } = await cluster.requireNode(node).call(NodeAgentService.signal, { action, target });
  if (processes.length === 0) throw new UsageError(`${name} is not running; retry, or see: flotilla logs ${name}`);
}

/**
 * Acts on the containers of a regular pod. The kubelet restarts them according to the pod's restartPolicy.
 * @returns a message for the user
 * @throws UsageError
 */
export async function actOnPod(node: NodeHandle, uid: string, name: string, action: LifecycleAction): Promise<string> {
  const { processes } = await node.call(NodeAgentService.signal, { action, target: { $case: "podUid", value: uid } });
  if (processes.length === 0) throw new UsageError(`no container of ${name} is running`);
  if (action === LifecycleAction.RESTART) return `stopped the containers of ${name}, which will now restart`;
  if (action !== LifecycleAction.KILL) return `${PAST_TENSE[action]} ${name}`;
  return `killed ${processes.map((each) => `${each.name} (pid ${each.pid})`).join(", ")} of ${name}`;
}
