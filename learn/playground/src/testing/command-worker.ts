// A Web Worker that receives a GivenCommand and responds with its CommandOutput, both as JSON. Each namespace gets a new cluster.

import { CommandCluster, type GivenCommand } from "./command-cluster.ts";
import { respondWith } from "./respond-with.ts";

let cluster: { readonly namespace: string; readonly started: Promise<CommandCluster> } | undefined;

respondWith(async (question) => {
  const given = JSON.parse(question) as GivenCommand;
  if (cluster?.namespace !== given.namespace) cluster = { namespace: given.namespace, started: CommandCluster.start() };
  return JSON.stringify(await (await cluster.started).run(given));
});
