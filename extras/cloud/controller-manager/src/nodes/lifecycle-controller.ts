import { findCondition, type Node, Nodes } from "@flotilla/api";
import { Reconciler, selfKey } from "@flotilla/controller";
import type { CloudContext } from "../context.ts";
import { tolerateNotFound } from "../tolerate-not-found.ts";
import { findInstance, isUninitialized, planLifecycle, SHUTDOWN } from "./plan.ts";

/**
 * Removes nodes whose instance doesn't exist any more, and taints those whose instance is stopped.
 */
export function startNodeLifecycleController(context: CloudContext): Reconciler {
  const { client, cloud, config, informers } = context;
  const nodes = informers.informer(Nodes);
  const recorder = context.recorder("cloud-node-lifecycle-controller");

  const controller = new Reconciler(context, {
    name: "cloud_node_lifecycle",
    reads: [nodes],
    reconcile: async (name) => {
      const node = nodes.lister.get(name);
      if (!node || node.metadata.deletionTimestamp) return undefined;
      const requeue = { requeueAfterMs: config.nodeMonitorPeriodMs };
      if (!needsCheck(node)) return undefined;

      const action = planLifecycle(node, findInstance(node, await cloud.list("instances")));
      if (action.kind === "delete") {
        const message = `Deleting node ${name} because it does not exist in the cloud provider`;
        recorder.event(node, "Normal", "DeletingNode", message);
        await tolerateNotFound(
          client.delete(Nodes, name, { preconditions: { uid: node.metadata.uid } }),
        );
        return undefined;
      }

      if (action.kind === "taint") {
        const { resourceVersion } = node.metadata;
        const taints = action.taints.length > 0 ? action.taints : null;
        await tolerateNotFound(
          client.patch(Nodes, name, {
            type: "merge",
            body: { metadata: { resourceVersion }, spec: { taints } },
          }),
        );
      }
      return requeue;
    },
  });
  controller.watch(nodes, selfKey, { changed: needsCheck });
  return controller;
}

/**
 * Reports whether a node's instance must be checked. Ready nodes are only checked if they still
 * have the shutdown taint.
 */
const needsCheck = (node: Node): boolean =>
  !isUninitialized(node) &&
  (findCondition(node.status?.conditions, "Ready")?.status !== "True" ||
    node.spec?.taints?.some(({ key }) => key === SHUTDOWN.key) === true);
