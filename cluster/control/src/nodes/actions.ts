import { LifecycleAction, type RunActionReply } from "@flotilla/rpc/control";
import { NodeAgentService } from "@flotilla/rpc/node";
import { UsageError } from "../errors.ts";
import type { Component } from "../targets.ts";
import { type AgentNode, requireNode } from "./agent-node.ts";

const PAST_TENSE: Record<LifecycleAction, string> = {
  [LifecycleAction.KILL]: "killed",
  [LifecycleAction.PAUSE]: "paused",
  [LifecycleAction.RESUME]: "resumed",
  [LifecycleAction.RESTART]: "restarted",
};

/**
 * Kills, pauses, resumes or restarts components.
 * @throws UsageError if one isn't running
 */
export async function actOnComponents(
  nodes: readonly AgentNode[],
  targets: readonly (Component & { state: string; restarts: number })[],
  action: LifecycleAction,
): Promise<Omit<RunActionReply, "atMs">> {
  const act = async ({ name, node, component, state, restarts }: (typeof targets)[number]) => {
    const target = { $case: "component", value: component } as const;
    const [signaled] = (
      await requireNode(nodes, node).call(NodeAgentService.signal, { action, target })
    ).processes;
    if (!signaled) {
      throw new UsageError(`${name} is not running; retry, or see: flotilla logs ${name}`);
    }
    return { name, node, component, state, restarts, pid: signaled.pid, leader: false };
  };
  const components = await Promise.all(targets.map(act));
  return {
    components,
    message: `${PAST_TENSE[action]} ${components.map(({ name, pid }) => `${name} (pid ${pid})`).join(", ")}`,
  };
}

/**
 * Acts on the containers of a regular pod. The kubelet restarts them according to the pod's
 * restartPolicy.
 * @returns a message for the user
 * @throws UsageError
 */
export async function actOnPod(
  node: AgentNode,
  uid: string,
  name: string,
  action: LifecycleAction,
): Promise<string> {
  const { processes } = await node.call(NodeAgentService.signal, {
    action,
    target: { $case: "podUid", value: uid },
  });
  if (processes.length === 0) throw new UsageError(`no container of ${name} is running`);
  if (action === LifecycleAction.RESTART) {
    return `stopped the containers of ${name}, which will now restart`;
  }
  if (action !== LifecycleAction.KILL) return `${PAST_TENSE[action]} ${name}`;
  return `killed ${processes.map((each) => `${each.name} (pid ${each.pid})`).join(", ")} of ${name}`;
}
