import type { Node } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import { AGENT_PORT } from "../agent-port.ts";
import { isTcpReachable } from "../tcp-probe.ts";
import { getInternalIp } from "./hosts.ts";
import { buildNodeStatuses } from "./status.ts";

const DEFAULT_PORT = 10250;

/**
 * Returns a warning for each kubelet or agent that this host can't reach. Nodes that aren't Ready
 * are skipped: they may be powered off.
 */
export async function unreachableKubeletWarnings(nodes: readonly Node[]): Promise<string[]> {
  const running = new Set(
    buildNodeStatuses(nodes)
      .filter(({ state }) => state === "running")
      .map(({ name }) => name),
  );
  const warnings = nodes.map(async (node) => {
    const name = node.metadata.name!;
    const host = getInternalIp(node);
    const port = node.status?.daemonEndpoints?.kubeletEndpoint?.Port || DEFAULT_PORT;
    if (!running.has(name)) return [];
    if (await isTcpReachable(host, port)) return agentWarnings(node);
    return [
      `the kubelet of ${name} can't be reached at ${joinHostPort(host, port)}, so \`kubectl logs\` and \`exec\` don't work there. Open this port in its firewall. If it is behind a router with NAT, \`flotilla reset\` it, and join again with --behind-nat`,
    ];
  });
  return (await Promise.all(warnings)).flat();
}

async function agentWarnings(node: Node): Promise<string[]> {
  const hasAgent = node.status?.nodeInfo?.kubeletVersion?.includes("+flotilla") === true;
  if (!hasAgent || (await isTcpReachable(getInternalIp(node), AGENT_PORT))) return [];
  return [
    `the agent of ${node.metadata.name} can't be reached at ${joinHostPort(getInternalIp(node), AGENT_PORT)}, so \`flotilla ssh\`, \`kill\` and \`chaos\` don't work there. Open this port in its firewall`,
  ];
}
