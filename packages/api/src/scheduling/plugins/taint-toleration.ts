import { findUntoleratedTaint, toleratesTaint } from "../../index.ts";
import { MAX_SCORE, normalizeByMax, type Plugin, rejectUnresolvable } from "../plugin.ts";

const HARD_EFFECTS = ["NoSchedule", "NoExecute"];

export const taintToleration: Plugin = {
  name: "TaintToleration",
  retryOn: ["node-added", "node-changed"],
  begin({ pod }) {
    const tolerations = pod.spec.tolerations ?? [];
    const soft = tolerations.filter((t) => !t.effect || t.effect === "PreferNoSchedule");
    return {
      filter({ taints }) {
        const taint = findUntoleratedTaint(taints, tolerations, HARD_EFFECTS);
        // Upstream no longer names the taints, because a user who can read the pod may not be
        // allowed to read nodes.
        return taint && rejectUnresolvable("node(s) had untolerated taint(s)");
      },
      score({ taints }) {
        let untolerated = 0;
        for (const taint of taints) {
          if (taint.effect === "PreferNoSchedule" && !soft.some((s) => toleratesTaint(s, taint))) {
            untolerated++;
          }
        }
        return untolerated;
      },
      normalize: (scores) => normalizeByMax(scores).map((score) => MAX_SCORE - score),
    };
  },
};
