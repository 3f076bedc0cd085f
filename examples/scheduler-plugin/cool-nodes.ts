// A plugin for Flotilla's scheduler that keeps pods off overheated nodes. See
// docs/guides/configuration.md for how to run it.
import type { Plugin } from "@flotilla/scheduler";

const LABEL = "example.com/celsius";
const HOT = 80;

const coolNodes: Plugin = {
  name: "CoolNodes",
  // A pod that this plugin rejected is requeued when a node is added or updated.
  retryOn: ["node-added", "node-changed"],
  begin: () => ({
    filter({ labels }) {
      return Number(labels[LABEL] ?? 0) >= HOT
        ? { reasons: ["node(s) were too hot"], unresolvable: true }
        : undefined;
    },
    // Scores range from 0 to 100. Cooler nodes score higher.
    score: ({ labels }) => 100 - Math.min(Number(labels[LABEL] ?? 0), 100),
  }),
};

export default coolNodes;
