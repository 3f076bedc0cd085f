import { Nodes, type Pod, Pods, type Taint } from "@flotilla/api";
import { objectKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import type { Needs } from "../context.ts";
import { nodeIndex } from "../shared/indexes.ts";
import { startEvictions } from "../shared/taint-eviction.ts";
import { planEviction } from "./eviction-plan.ts";

/**
 * Deletes pods that don't tolerate the NoExecute taints of their node, or whose toleration has
 * expired.
 */
export function startTaintEvictionController(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const { clock, informers } = context;
  const nodes = informers.informer(Nodes);
  const pods = informers.informer(Pods, { indexers: nodeIndex });

  const controller = startEvictions(context, {
    name: "taint_eviction",
    reads: [nodes],
    plan(pod, sinceMs) {
      const node = pod.spec?.nodeName ? nodes.lister.get(pod.spec.nodeName) : undefined;
      return node && planEviction(pod, (node.spec?.taints ?? []) as Taint[], sinceMs, clock.now());
    },
    texts: {
      component: "taint-eviction-controller",
      event: "TaintManagerEviction",
      evicting: (key) => `Marking for deletion Pod ${key}`,
      canceling: (key) => `Cancelling deletion of Pod ${key}`,
      reason: "DeletionByTaintManager",
      message: "Taint manager: deleting due to NoExecute taint",
    },
  });

  const scheduledKey = (pod: Pod) => (pod.spec?.nodeName ? selfKey(pod) : undefined);
  controller.watch(pods, scheduledKey, {
    on: ["add", "update"],
    changed: ({ spec }, old) =>
      spec?.nodeName !== old.spec?.nodeName ||
      JSON.stringify(spec?.tolerations) !== JSON.stringify(old.spec?.tolerations),
  });
  controller.watch(
    nodes,
    ({ metadata }) =>
      pods.lister.byIndex("node", metadata.name).map((pod) => objectKey(pod.metadata)),
    {
      on: ["add", "update"],
      changed: ({ spec }, old) => JSON.stringify(spec?.taints) !== JSON.stringify(old.spec?.taints),
    },
  );
}
