import { run } from "@flotilla/process/command.ts";
import type { ProcessId } from "@flotilla/process/proc.ts";
import type { PodPlace } from "@flotilla/rpc/control";
import type { Cluster } from "../cluster/index.ts";
import type { Driver } from "../nodes/index.ts";
import { once } from "./memoize.ts";
import type { Cables } from "./network-interfaces.ts";
import { networkOf } from "./pod-sandbox.ts";

/** The network card that pods and machines have. */
const CARD = "eth0";

interface NetworkCard {
  ifindex: number;
  ifname: string;
  address: string;
  /** The number of the cable's other end, in its own namespace. */
  link_index?: number;
}

/**
 * Finds the two ends of the virtual cables that connect pods with their machine, and machines with each other. It looks only once for
 * each, since a fault may have many flows.
 */
export function findCables(cluster: Cluster, driver: Driver, holder: (pod: PodPlace) => Promise<ProcessId>): Cables {
  const links = async (network: string, ...args: string[]): Promise<NetworkCard[]> =>
    JSON.parse(await run([...driver.enter(undefined), "nsenter", `--net=${network}`, "ip", "-j", "link", "show", ...args]));
  const specOf = (name: string) => cluster.machine(name)!.facts.machine;
  const cables: Cables = {
    async pod(pod) {
      const [inside, outside] = [networkOf(await holder(pod)), driver.networkFile(specOf(pod.machine))];
      const [[card], others] = await Promise.all([links(inside, "dev", CARD), links(outside)]);
      const other = others.find(({ ifindex }) => ifindex === card!.link_index);
      if (!other) throw new Error(`no veth peer found for the pod's eth0 on ${pod.machine}`);
      return { inside: { network: inside, device: CARD }, outside: { network: outside, device: other.ifname } };
    },
    async machine(name) {
      const network = driver.networkFile(specOf(name));
      const [card] = await links(network, "dev", CARD);
      return {
        address: card!.address,
        inside: { network, device: CARD },
        outside: driver.cardTo(specOf(name)),
      };
    },
  };
  return { pod: once(cables.pod, ({ uid }) => uid), machine: once(cables.machine) };
}
