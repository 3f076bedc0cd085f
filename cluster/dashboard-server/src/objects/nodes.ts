import {
  isConditionTrue,
  type Node as KubeNode,
  Nodes,
  quantityMilliValue,
  quantityValue,
} from "@flotilla/api";
import { isHollow, POOL_LABEL } from "@flotilla/api/hollow.ts";
import type { Sources } from "../collector.ts";
import type { ObjectView } from "./view.ts";

const ZONE_LABEL = "topology.kubernetes.io/zone";

/** Tracks node conditions. The process collector merges them into the node entries. */
export function nodes({ live, nodes }: Sources): ObjectView<KubeNode> {
  /**
   * Hollow nodes that were ready and aren't any more. Thousands register at once, which isn't worth
   * an event each.
   */
  const lost = new Set<string>();

  return {
    type: Nodes,
    getKey: (node) => (isHollow(node) ? undefined : `node/${node.metadata.name}`),
    set({ metadata, spec, status }, at, isInitial) {
      const name = metadata.name!;
      const ready = isConditionTrue(status?.conditions, "Ready");
      const before = nodes.get(name);

      const address = status?.addresses?.find(({ type }) => type === "InternalIP")?.address ?? "";
      const { unschedulable: _, ...rest } = before ?? {};
      const { cpu, memory } = status?.allocatable ?? {};
      const allocatable =
        cpu && memory
          ? {
              allocatable: {
                cpuMillicores: quantityMilliValue(cpu),
                memoryBytes: quantityValue(memory),
              },
            }
          : {};
      const { [ZONE_LABEL]: zone, [POOL_LABEL]: pool } = metadata.labels ?? {};
      nodes.set(name, {
        ...rest,
        ...allocatable,
        address,
        zone,
        pool,
        ready,
        ...(spec?.unschedulable ? { unschedulable: true } : {}),
      });

      if (isInitial || ready === (before?.ready ?? false)) return;
      if (pool !== undefined && !ready) {
        lost.add(name);
      } else if (pool !== undefined && !lost.delete(name)) {
        return;
      }
      live.report({
        type: "node-changed",
        at,
        node: `node/${name}`,
        state: ready ? "ready" : "not-ready",
      });
    },
    delete(_, name) {
      nodes.delete(name);
      lost.delete(name);
    },
  };
}
