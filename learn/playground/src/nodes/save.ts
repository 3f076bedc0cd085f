import { saveDirectory } from "@flotilla/shell";
import type { BrowserCluster } from "./cluster.ts";
import type { SavedNodes } from "./saved.ts";

export function saveNodes({ nodes, members, candidates }: BrowserCluster): SavedNodes {
  return {
    disks: Object.fromEntries([...members].map(([node, { disk }]) => [node, disk.save()])),
    candidates: Object.fromEntries(candidates),
    off: nodes.filter(({ state }) => state === "dead").map(({ facts }) => facts.name),
    paused: nodes.flatMap(({ facts, state, components: processes }) => {
      if (state === "paused") return facts.name;
      return processes
        .filter((process) => process.state === "paused")
        .map(({ component }) => `${component}-${facts.name}`);
    }),
    nodeDisks: Object.fromEntries(
      nodes.map(({ facts, disk }) => [facts.name, saveDirectory(disk.root)]),
    ),
  };
}
