// A Web Worker that is asked for a GivenCommand, and answers its CommandOutput, both as JSON. Each namespace is in a new cluster of its own.

import { CommandCluster, type GivenCommand } from "./command-cluster.ts";
import { answerWith } from "./respond-with.ts";

let cluster: { readonly namespace: string; readonly started: Promise<CommandCluster> } | undefined;

answerWith(async (question) => {
  const given = JSON.parse(question) as GivenCommand;
  if (cluster?.namespace !== given.namespace) cluster = { namespace: given.namespace, started: CommandCluster.start() };
  return JSON.stringify(await (await cluster.started).run(given));
});
