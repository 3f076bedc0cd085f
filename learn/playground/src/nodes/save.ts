import { saveDirectory } from "@flotilla/shell";
import type { BrowserCluster } from "./cluster.ts";
import type { SavedNodes } from "./saved.ts";

export function saveNodes({ machines, members, candidates }: BrowserCluster): SavedNodes {
  return {
    disks: Object.fromEntries([...members].map(([machine, { disk }]) => [machine, disk.save()])),
    candidates: Object.fromEntries(candidates),
    off: machines.filter(({ state }) => state === "dead").map(({ facts }) => facts.name),
    paused: machines.flatMap(({ facts, state, components: processes }) => {
      if (state === "paused") return facts.name;
      return processes.filter((process) => process.state === "paused").map(({ component }) => `${component}-${facts.name}`);
    }),
    nodeDisks: Object.fromEntries(machines.map(({ facts, disk }) => [facts.name, saveDirectory(disk.root)])),
  };
}
