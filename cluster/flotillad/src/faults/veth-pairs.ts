import { run } from "@flotilla/process/command.ts";
import type { ProcessId } from "@flotilla/process/proc.ts";
import type { PodRef } from "@flotilla/rpc/control";
import type { Cluster } from "../cluster/index.ts";
import type { Driver } from "../nodes/index.ts";
import { memoize } from "./memoize.ts";
import type { VethPairs } from "./network-interfaces.ts";
import { networkOf } from "./pod-sandbox.ts";

/** The network interface of pods and nodes. */
const ETH0 = "eth0";

interface IpLink {
  ifindex: number;
  ifname: string;
  address: string;
  /** The ifindex of the veth peer, in the peer's namespace. */
  link_index?: number;
}

/** Finds the veth pairs that connect pods to their node, and nodes to the bridge. Results are cached, since a fault may have many flows. */
export function findVethPairs(cluster: Cluster, driver: Driver, holder: (pod: PodRef) => Promise<ProcessId>): VethPairs {
  const links = async (network: string, ...args: string[]): Promise<IpLink[]> =>
    JSON.parse(await run([...driver.enter(undefined), "nsenter", `--net=${network}`, "ip", "-j", "link", "show", ...args]));
  const specOf = (name: string) => cluster.node(name)!.context.node;
  const veths: VethPairs = {
    async pod(pod) {
      const inside = networkOf(await holder(pod));
      const outside = driver.networkFile(specOf(pod.node));
      const [[link], others] = await Promise.all([links(inside, "dev", ETH0), links(outside)]);
      const other = others.find(({ ifindex }) => ifindex === link?.link_index);
      if (!other) throw new Error(`no veth peer found for the pod's eth0 on ${pod.node}`);
      return { inside: { network: inside, device: ETH0 }, outside: { network: outside, device: other.ifname } };
    },
    async node(name) {
      const network = driver.networkFile(specOf(name));
      const [link] = await links(network, "dev", ETH0);
      return {
        address: link!.address,
        inside: { network, device: ETH0 },
        outside: driver.bridgePort(specOf(name)),
      };
    },
  };
  return { pod: memoize(veths.pod, ({ uid }) => uid), node: memoize(veths.node) };
}
