// A plug-in for Flotilla's scheduler: keeps pods away from nodes that are hot.
// docs/guides/scheduler.md says how to run it.
import type { Plugin } from "@flotilla/scheduler";

const LABEL = "example.com/celsius";
const HOT = 80;

const coolNodes: Plugin = {
  name: "CoolNodes",
  // A pod that found only hot nodes is tried again when a node changes or comes.
  retryOn: ["node-added", "node-changed"],
  begin: () => ({
    filter({ labels }) {
      return Number(labels[LABEL] ?? 0) >= HOT ? { reasons: ["node(s) were too hot"], unresolvable: true } : undefined;
    },
    // 0 to 100, as all scores: the cooler, the better.
    score: ({ labels }) => 100 - Math.min(Number(labels[LABEL] ?? 0), 100),
  }),
};

export default coolNodes;
