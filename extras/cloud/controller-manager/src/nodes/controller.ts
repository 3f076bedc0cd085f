import { type Node, Nodes } from "@flotilla/api";
import type { Instance } from "@flotilla/cloud-api";
import { Reconciler, selfKey } from "@flotilla/controller";
import type { CloudContext } from "../context.ts";
import { findInstance, isUninitialized, planAddresses, planInitialization } from "./plan.ts";

/**
 * Initializes new nodes with their providerID, zone, region and addresses, and removes the
 * `uninitialized` taint.
 */
export function startNodeController(context: CloudContext): Reconciler {
  const { client, cloud, config, informers } = context;
  const nodes = informers.informer(Nodes);
  const recorder = context.recorder("cloud-node-controller");

  const controller = new Reconciler(context, {
    name: "cloud_node",
    reads: [nodes],
    reconcile: async (name) => {
      const node = nodes.lister.get(name);
      if (!node) return undefined;
      const instance = findInstance(node, await cloud.list("instances"));
      // The lifecycle controller removes it.
      if (!instance && !isUninitialized(node)) return undefined;
      if (!instance) {
        throw new Error(`failed to get instance metadata for node ${name}: instance not found`);
      }
      const current = isUninitialized(node) ? await initialize(node, instance) : node;
      const addresses = planAddresses(current, instance);
      if (addresses) {
        // A merge patch replaces the whole list. A strategic one would keep old addresses of other
        // types.
        await client.patch(
          Nodes,
          name,
          { type: "merge", body: { status: { addresses } } },
          { subresource: "status" },
        );
      }
      return { requeueAfterMs: config.nodeStatusUpdateFrequencyMs };

      async function initialize(fresh: Node, instance: Instance): Promise<Node> {
        const next = await client.patch(Nodes, name, {
          type: "merge",
          body: planInitialization(fresh, instance),
        });
        recorder.event(next, "Normal", "Synced", "Node synced successfully");
        context.log.info("node initialized", {
          node: name,
          instance: instance.id,
          zone: instance.zone,
        });
        return next;
      }
    },
  });
  controller.watch(nodes, selfKey, { changed: isUninitialized });
  return controller;
}
