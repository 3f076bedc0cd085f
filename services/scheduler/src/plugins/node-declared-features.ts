import { featuresToRun } from "@flotilla/api";
import { type Plugin, rejectUnresolvable } from "../plugin.ts";

/**
 * Places pods that need a new feature of the kubelet only on nodes that declare this feature
 * (KEP-5328).
 */
export const nodeDeclaredFeatures: Plugin = {
  name: "NodeDeclaredFeatures",
  retryOn: ["node-added", "node-changed"],
  begin({ pod }) {
    const needed = featuresToRun(pod.spec);
    if (needed.length === 0) return {};
    return {
      filter({ node }) {
        const hasAll = needed.every((feature) => node.status?.declaredFeatures?.includes(feature));
        return hasAll
          ? undefined
          : rejectUnresolvable("node(s) didn't match Pod's required features");
      },
    };
  },
};
