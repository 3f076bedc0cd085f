import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { waitFor } from "@flotilla/base";
import type { Component } from "@flotilla/process";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { PowerRequest_Action } from "@flotilla/rpc/node";
import { Agent } from "./agent.ts";
import type { AgentDeps } from "./node/node.ts";

const DIRECTORY_POLL_MS = 100;
/** How long the agent may take to shut down. A container engine has its own, shorter timeout. */
const SHUTDOWN_TIMEOUT_MS = 3_600_000;

/**
 * Serves a node's agent on a unix socket. When it is stopped, a node in a container shuts down. Any
 * other keeps running, and the next agent adopts its services.
 * @throws Error if another agent serves this socket
 */
export async function createNodeAgent(deps: AgentDeps, socket: string): Promise<Component> {
  const { clock, log } = deps;
  // The directory is in the cluster's state, which only flotillad may create.
  if (!existsSync(dirname(socket))) {
    log.info("waiting for flotillad", { directory: dirname(socket) });
    await waitFor(clock, { intervalMs: DIRECTORY_POLL_MS }, () => existsSync(dirname(socket)));
  }
  if (await acceptsConnections(socket)) {
    throw new Error(`another agent serves ${socket}, so two nodes have the same name`);
  }
  const agent = new Agent(deps);
  await agent.serve(socket);
  return {
    shutdownTimeoutMs: SHUTDOWN_TIMEOUT_MS,
    async stop() {
      const { node } = agent;
      if (node?.config.sandbox?.$case === "container") {
        await node.power.perform(PowerRequest_Action.SHUT_DOWN);
      }
      await agent.close();
    },
  };
}
