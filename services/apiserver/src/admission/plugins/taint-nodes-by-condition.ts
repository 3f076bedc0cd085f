import type { Node } from "@flotilla/api";
import type { AdmissionPlugin } from "../plugin.ts";

const NOT_READY = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };

/**
 * Taints a new node, so that no pods are scheduled to it until the node controller observes that it
 * is ready.
 */
export function taintNodesByCondition(): AdmissionPlugin {
  return {
    name: "TaintNodesByCondition",
    mutate({ definition, operation, subresource }, object) {
      if (
        definition.group !== "" ||
        definition.resource !== "nodes" ||
        operation !== "CREATE" ||
        subresource !== ""
      ) {
        return;
      }
      const node = object as Node;
      const taints = node.spec?.taints ?? [];
      if (taints.some(({ key, effect }) => key === NOT_READY.key && effect === NOT_READY.effect)) {
        return;
      }
      node.spec = { ...node.spec, taints: [...taints, { ...NOT_READY }] };
    },
  };
}
