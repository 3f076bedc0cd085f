import type { ApiClient } from "@flotilla/client";
import { type Channel, Code, RpcError, type UnaryMethod } from "@flotilla/rpc";
import type { ApplyFaultReply, NodeFault, PrepareFaultReply } from "@flotilla/rpc/node";
import { UsageError } from "../errors.ts";
import type { Effect } from "../faults/injected.ts";
import type { Component, Target } from "../targets.ts";

/** An agent heals a fault that isn't applied again for this long. */
export const NODE_FAULT_LEASE_MS = 60_000;
const CALL_TIMEOUT_MS = 30_000;

/**
 * Whether a node's agent can be reached. A "silent" agent is connected, but has missed its
 * heartbeats.
 */
export type Presence = "absent" | "responsive" | "silent";

/** A node, as far as it can be controlled through its agent (flotilla.node.v1). */
export interface AgentNode {
  readonly name: string;
  /**
   * The MAC or IP address by which other nodes recognize this node's packets, or "" while it has
   * none.
   */
  readonly peerAddress: string;
  /** The state of the node's container. A node that isn't one counts as responsive. */
  readonly container: Presence;
  /**
   * Calls a method of the node's agent.
   * @throws UsageError if the agent refuses or can't be reached
   */
  call<Q, R>(method: UnaryMethod<Q, R>, request: Q, timeoutMs?: number): Promise<R>;
}

/**
 * Where parts of faults run: in a node's agent, or on the gateway. The methods are the agent's RPCs
 * for faults.
 */
export interface FaultHost {
  prepare(fault: NodeFault): Promise<PrepareFaultReply>;
  apply(fault: NodeFault): Promise<ApplyFaultReply>;
  effect(fault: NodeFault): Promise<Effect>;
  heal(fault: NodeFault): Promise<void>;
}

/** A cluster whose nodes have agents. */
export interface AgentCluster {
  nodes(): readonly AgentNode[];
  /**
   * Resolves a target's name to a node or to components.
   * @param text the name as `flotilla kill` takes it
   */
  findTarget(text: string): Promise<Target<Component>>;
  api(): Pick<ApiClient, "get">;
  /**
   * The host on the node network that has the load balancers, and the names that only it resolves.
   * Multi-host clusters have none.
   */
  readonly gateway?: {
    faults: FaultHost;
    names: Readonly<Record<string, string>>;
    /** The nodes behind the load balancer for the API. */
    controlPlanes: readonly string[];
  };
}

/**
 * Returns the node with this name.
 * @throws UsageError that lists the nodes, if there is no such node
 */
export function requireNode<N extends { name: string }>(nodes: readonly N[], name: string): N {
  const found = nodes.find((node) => node.name === name);
  if (!found) {
    throw new UsageError(
      `there is no node "${name}"; there are ${nodes.map((node) => node.name).join(", ")}`,
    );
  }
  return found;
}

/**
 * Calls an agent.
 * @param unreachable the message if it can't be reached or doesn't respond in time
 * @throws UsageError with that message, or with the agent's own if it refuses
 */
export async function callAgent<Q, R>(
  channel: Pick<Channel, "call">,
  method: UnaryMethod<Q, R>,
  request: Q,
  {
    timeoutMs = CALL_TIMEOUT_MS,
    unreachable,
  }: { timeoutMs?: number | undefined; unreachable: string },
): Promise<R> {
  try {
    return await channel.call(method, request, { timeoutMs });
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    if (error.code === Code.FAILED_PRECONDITION) {
      throw new UsageError(error.message, { cause: error });
    }
    throw error.code === Code.UNAVAILABLE || error.code === Code.DEADLINE_EXCEEDED
      ? new UsageError(unreachable, { cause: error })
      : error;
  }
}
