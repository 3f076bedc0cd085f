import type { Clock } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { actOnComponents } from "@flotilla/control/nodes.ts";
import { LifecycleAction, type RunActionReply } from "@flotilla/rpc/control";
import { PowerRequest_Action } from "@flotilla/rpc/node";
import { type Cluster, findTarget } from "../cluster/index.ts";
import { type HollowNodes, type NodeHandle, powerFailureLimit } from "../nodes/index.ts";

/**
 * Kills, pauses, resumes or restarts a component or a node.
 * @param text the target, as `flotilla kill` takes it
 * @throws UsageError
 */
export async function act(
  cluster: Cluster,
  clock: Clock,
  action: LifecycleAction,
  text: string,
): Promise<RunActionReply> {
  if (cluster.hollow.has(text)) {
    return {
      atMs: clock.now(),
      components: [],
      message: await actOnHollowNode(cluster.hollow, text, action),
    };
  }
  const target = await findTarget(cluster, clock, text);
  if (target.kind === "unknown") throw new UsageError(target.why);
  const atMs = clock.now();
  if (target.kind === "node") {
    const message = await actOnNode(cluster, cluster.requireNode(target.name), action);
    return { components: [], message, atMs };
  }
  return { ...(await actOnComponents(cluster.all(), target.components, action)), atMs };
}

/** Resolves to a message for the user. */
async function actOnNode(
  cluster: Cluster,
  node: NodeHandle,
  action: LifecycleAction,
): Promise<string> {
  switch (action) {
    case LifecycleAction.KILL: {
      cluster.setDown(node.name, true);
      await node.powerOff(PowerRequest_Action.CUT);
      const limit = powerFailureLimit(cluster);
      return `killed ${node.name} by a power failure${limit ? `, but ${limit}` : ""}; start it with: flotilla start ${node.name}`;
    }
    case LifecycleAction.PAUSE:
      if (node.state === "dead") {
        throw new UsageError(
          `${node.name} is not running; start it with: flotilla start ${node.name}`,
        );
      }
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

/** Resolves to a message for the user. */
async function actOnHollowNode(
  hollow: HollowNodes,
  name: string,
  action: LifecycleAction,
): Promise<string> {
  const isDead = hollow.getState(name) === "dead";
  switch (action) {
    case LifecycleAction.KILL:
      await hollow.setPower([name], "dead");
      return `killed ${name} by a power failure; start it with: flotilla start ${name}`;
    case LifecycleAction.PAUSE:
      if (isDead) {
        throw new UsageError(`${name} is not running; start it with: flotilla start ${name}`);
      }
      await hollow.setPower([name], "paused");
      return `paused ${name}; resume it with: flotilla resume ${name}`;
    case LifecycleAction.RESUME:
      await hollow.setPower([name], "running");
      return `${isDead ? "started" : "resumed"} ${name}`;
    case LifecycleAction.RESTART:
      await hollow.setPower([name], "dead");
      await hollow.setPower([name], "running");
      return `started ${name}`;
  }
}
