import type { InjectedFault } from "@flotilla/control";
import type { NodeFault } from "@flotilla/rpc/node";
import { AgentFault, type AgentFaultDeps, type AgentPlan } from "./agent-fault.ts";
import { peerMatches } from "./network-interfaces.ts";
import { type HostNetwork, PacketLoss } from "./packet-loss.ts";
import { NODE_NETWORK } from "./veth-pairs.ts";

/**
 * Creates the gateway's part of a network fault. The gateway has the load balancers and no agent,
 * so flotillad runs this itself.
 * @param deps with a fault agent that runs in `network`
 */
export function createGatewayFault(
  network: HostNetwork,
  deps: AgentFaultDeps,
  { id, kind }: NodeFault,
): InjectedFault {
  if (kind?.$case === "loss") return new PacketLoss(id, kind.value, network, deps.clock);
  if (kind?.$case !== "impairment") throw new Error("only network faults run on the gateway");
  const { fault, receivers } = kind.value;
  const plan = async (): Promise<AgentPlan> => {
    const link = await network.link();
    const interfaces = link
      ? [
          {
            network: NODE_NETWORK,
            device: link.device,
            matches: receivers.flatMap((flow) => peerMatches(flow, "daddr")),
          },
        ]
      : [];
    return {
      identity: JSON.stringify(link),
      task: async () => ({ $case: "link", value: { interfaces, fault } }),
    };
  };
  return new AgentFault(id, plan, deps);
}
