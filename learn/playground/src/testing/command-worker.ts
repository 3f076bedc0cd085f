// A Web Worker that receives a CommandRequest and responds with its CommandOutput, both as JSON.
// Each namespace gets a new cluster.

import { CommandCluster, type CommandRequest } from "./command-cluster.ts";
import { respondWith } from "./respond-with.ts";

let cluster: { readonly namespace: string; readonly started: Promise<CommandCluster> } | undefined;

respondWith(async (message) => {
  const request = JSON.parse(message) as CommandRequest;
  if (cluster?.namespace !== request.namespace) {
    cluster = { namespace: request.namespace, started: CommandCluster.start() };
  }
  return JSON.stringify(await (await cluster.started).run(request));
});
