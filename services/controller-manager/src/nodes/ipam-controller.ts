import { type Node, Nodes, type Stored } from "@flotilla/api";
import { familyOf, formatCidr, type IpRange } from "@flotilla/base";
import { ownKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { CidrSet, rangeOf } from "./cidr-set.ts";

/**
 * Assigns a part of the cluster's pod addresses to each node (spec.podCIDRs), in dual-stack clusters one of each IP family.
 * Owns the sets of parts. Invariant: the parts of all known nodes are marked as taken before the first one is allocated.
 */
export function startNodeIpamController(
  context: Needs<"client" | "informers" | "recorder", "allocateNodeCidrs" | "clusterCidrs" | "nodeCidrMaskSizes" | "serviceCidrs">,
): void {
  const { client, config, informers } = context;
  if (!config.allocateNodeCidrs || config.clusterCidrs.length === 0) return;
  const recorder = context.recorder("cidrAllocator");
  const sets = config.clusterCidrs.map((cidr) => new CidrSet(rangeOf(cidr), config.nodeCidrMaskSizes[familyOf(cidr)]));
  const occupy = (range: IpRange) => {
    for (const set of sets) set.occupy(range);
  };
  const release = (range: IpRange) => {
    for (const set of sets) set.release(range);
  };
  for (const cidr of config.serviceCidrs) occupy(rangeOf(cidr));
  const nodes = informers.informer(Nodes);
  /** Parts that have been allocated but are not in the cache yet, by node. */
  const promised = new Map<string, IpRange[]>();

  const allocate = (): IpRange[] | undefined => {
    const parts = sets.flatMap((set) => set.allocate() ?? []);
    if (parts.length === sets.length) return parts;
    parts.forEach(release);
    return undefined;
  };

  const controller = startReconciler(context, [nodes], {
    name: "node_ipam",
    reconcile: async (name) => {
      const node = nodes.lister.get(name);
      if (!node || node.spec?.podCIDR) return;
      const parts = promised.get(name) ?? allocate();
      if (!parts) {
        recorder.event(node, "Normal", "CIDRNotAvailable", `Node ${name} status is now: CIDRNotAvailable`);
        throw new Error(`no free CIDR for node ${name}`);
      }
      promised.set(name, parts);
      const podCIDRs = parts.map(formatCidr);
      await client.patch(Nodes, name, { type: "strategic", body: { spec: { podCIDR: podCIDRs[0], podCIDRs } } });
    },
  });

  const partsOf = ({ spec }: Node): IpRange[] => (spec?.podCIDRs ?? (spec?.podCIDR ? [spec.podCIDR] : [])).map(rangeOf);
  const known = (node: Stored<Node>) => {
    const parts = partsOf(node);
    if (parts.length === 0) return;
    parts.forEach(occupy);
    promised.delete(node.metadata.name);
  };
  controller.watch(nodes, (node) => (node.spec?.podCIDR ? undefined : ownKey(node)));
  nodes.subscribe({
    add: known,
    update: known,
    delete: (node) => {
      const name = node.metadata.name;
      const parts = promised.get(name) ?? partsOf(node);
      promised.delete(name);
      parts.forEach(release);
    },
  });
}
