import { Nodes } from "@flotilla/api";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";

const ANNOTATION = "node.alpha.kubernetes.io/ttl";
/**
 * Upstream's table: with up to this many nodes, kubelets may cache Secrets and ConfigMaps for this
 * many seconds.
 */
const STEPS: [number, number][] = [
  [100, 0],
  [500, 15],
  [1000, 30],
  [2000, 60],
];
const MAX_TTL_SECONDS = 300;

/**
 * Tells kubelets how long they may cache Secrets and ConfigMaps, depending on the size of the
 * cluster.
 */
export function startTtlController(context: Needs<"client" | "informers">): void {
  const { client, informers } = context;
  const nodes = informers.informer(Nodes);
  const controller = startReconciler(context, [nodes], {
    name: "ttl",
    workers: 5,
    reconcile: async (name) => {
      const node = nodes.lister.get(name);
      const count = nodes.lister.size;
      const ttl = String(STEPS.find(([max]) => count <= max)?.[1] ?? MAX_TTL_SECONDS);
      if (!node || node.metadata.annotations?.[ANNOTATION] === ttl) return;
      await client.patch(Nodes, name, {
        type: "merge",
        body: { metadata: { annotations: { [ANNOTATION]: ttl } } },
      });
    },
  });
  controller.watch(nodes, selfKey, {
    changed: ({ metadata }) => metadata.annotations?.[ANNOTATION] === undefined,
  });
}
