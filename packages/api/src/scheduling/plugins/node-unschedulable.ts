import { toleratesTaint } from "../../index.ts";
import { type Plugin, rejectUnresolvable } from "../plugin.ts";

const TAINT = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };

/**
 * Rejects cordoned nodes, except for pods that tolerate the taint node.kubernetes.io/unschedulable.
 */
export const nodeUnschedulable: Plugin = {
  name: "NodeUnschedulable",
  retryOn: ["node-added", "node-changed"],
  begin({ pod }) {
    const tolerated = (pod.spec.tolerations ?? []).some((t) => toleratesTaint(t, TAINT));
    if (tolerated) return {};
    return {
      filter: ({ unschedulable }) =>
        unschedulable ? rejectUnresolvable("node(s) were unschedulable") : undefined,
    };
  },
};
