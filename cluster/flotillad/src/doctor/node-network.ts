/**
 * Checks that the host lets the containers of a Compose project reach each other at their nodes'
 * addresses.
 */
import { connect } from "node:net";
import { hasErrorCode } from "@flotilla/base";
import type { HostFacts, NodeProbe } from "./facts.ts";
import { error, ok, skipped, type Verdict } from "./report.ts";

/**
 * Timeout for connecting to a node. The node's kernel responds, not a process, so this is enough
 * even on an overloaded host.
 */
const PROBE_TIMEOUT_MS = 6000;
const DISCARD_PORT = 9;

/**
 * Sends a TCP handshake to each node. A refused connection also proves that packets pass in both
 * directions.
 */
export function probeNodes(nodes: readonly { address: string }[]): Promise<NodeProbe[]> {
  return Promise.all(
    nodes.map(async ({ address }) => ({ address, isReachable: await isReachable(address) })),
  );
}

function isReachable(host: string): Promise<boolean> {
  const socket = connect({ host, port: DISCARD_PORT, timeout: PROBE_TIMEOUT_MS });

  return new Promise<boolean>((resolve) => {
    socket.once("connect", () => resolve(true));
    socket.once("timeout", () => resolve(false));
    socket.once("error", (cause) => resolve(hasErrorCode(cause, "ECONNREFUSED")));
  }).finally(() => socket.destroy());
}

/**
 * Checks that the nodes' containers can be reached. A single unreachable node may be partitioned on
 * purpose, but the host's firewall affects all of them.
 */
export function nodeNetwork({ nodeProbes }: Pick<HostFacts, "nodeProbes">): Verdict {
  if (nodeProbes.length === 0) return skipped("only needed for running nodes under Docker Compose");

  const reachable = nodeProbes.filter((probe) => probe.isReachable);
  if (reachable.length > 0) return ok(`${reachable.length} of ${nodeProbes.length} nodes respond`);

  return error(
    `no node responds at its address (${nodeProbes.map(({ address }) => address).join(", ")}). The host's firewall probably drops packets between the containers, as it does with Podman if the FORWARD policy is DROP`,
    "With Podman, run on the host: sudo iptables -I FORWARD -i podman+ -m physdev --physdev-is-bridged -j ACCEPT",
    "With Docker, the project's network must allow inter-container communication (enable_icc).",
  );
}
