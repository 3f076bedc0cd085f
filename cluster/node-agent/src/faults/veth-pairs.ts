import { run } from "@flotilla/process/command.ts";
import type { ProcessId } from "@flotilla/process/proc.ts";
import { getNetworkNamespace } from "../node/pod-sandbox.ts";
import type { VethPair } from "./network-interfaces.ts";

/**
 * The network namespace of the agent and of the fault agent that it starts, which is the node's.
 */
export const NODE_NETWORK = "/proc/self/ns/net";
const POD_DEVICE = "eth0";

interface IpLink {
  ifindex: number;
  ifname: string;
  /** The ifindex of the veth peer, in the peer's namespace. */
  link_index?: number;
}

const links = async (network: string, ...args: string[]): Promise<IpLink[]> =>
  JSON.parse(await run(["nsenter", `--net=${network}`, "ip", "-j", "link", "show", ...args]));

/**
 * Finds the veth pair that connects a pod to this node.
 * @param pauseProcess the pod's pause process
 */
export async function findVethPair(pauseProcess: ProcessId): Promise<VethPair> {
  const inside = getNetworkNamespace(pauseProcess);
  const [[link], others] = await Promise.all([
    links(inside, "dev", POD_DEVICE),
    links(NODE_NETWORK),
  ]);
  const other = others.find(({ ifindex }) => ifindex === link?.link_index);
  if (!other) throw new Error("no veth peer found for the pod's eth0");
  return {
    inside: { network: inside, device: POD_DEVICE },
    outside: { network: NODE_NETWORK, device: other.ifname },
  };
}

/** Returns the interface through which this node routes packets to an IP address. */
export async function deviceTo(address: string): Promise<string | undefined> {
  const [route]: { dev?: string }[] = JSON.parse(await run(["ip", "-j", "route", "get", address]));
  return route?.dev;
}
