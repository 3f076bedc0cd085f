import { runMain } from "@flotilla/process";
import { hostLayout } from "./layout.ts";
import { readNode } from "./node-file.ts";
import { createSupervisor } from "./supervisor.ts";

await runMain(
  "host",
  "Keeps the kubelet and the container runtime of this host running.",
  {},
  async (_, deps) => {
    const { nodeFile } = hostLayout("");
    const node = readNode(nodeFile);
    if (!node) {
      throw new Error(`${nodeFile} is missing: this host isn't a node. Run 'flotilla join' first`);
    }
    return createSupervisor(hostLayout(node.name), node.name, deps);
  },
);
