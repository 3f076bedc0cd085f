import { UsageError } from "@flotilla/control/errors.ts";
import { runInline } from "@flotilla/etcd/virtual";
import { File, FileTree, type Mount } from "@flotilla/shell";
import { Container } from "../../containers/container.ts";
import type { PodEndpoint } from "../../network/pod-network.ts";
import { bugReporter } from "../../virtual/bugs.ts";
import type { Playground } from "../playground.ts";

const DATA = "/var/lib/etcd";

/** Models a node or the host as a container with a shell and a network. */
export const shellContainer = (
  { clock, simulator, cluster }: Playground,
  hostname: string,
  endpoint: PodEndpoint,
  volumes = new Map<string, Mount>(),
): Container =>
  new Container({
    clock,
    random: simulator.random,
    hostname,
    dir: "/",
    files: {},
    network: cluster.pods,
    endpoint,
    volumes,
    image: { names: [hostname], tags: /./, sizeMb: 0 },
    variables: new Map([["PATH", "/usr/bin:/bin"]]),
    lookUp: (name) => (name.endsWith(".localhost") ? ["127.0.0.1"] : []),
    reportBug: bugReporter(simulator),
    memoryLimitBytes: Number.POSITIVE_INFINITY,
    first: async () => 0,
  });

/**
 * Returns the environment of `flotilla ssh`: a node that, on the control plane, has a copy of
 * etcd's current data directory.
 * @throws UsageError if the node isn't running
 */
export function nodeContainer(playground: Playground, name: string): Container {
  const node = playground.cluster.node(name);
  if (node?.state !== "running") {
    throw new UsageError(`there is no running node "${name}"; see them with: flotilla status`);
  }
  const data = new FileTree();
  for (const [path, text] of Object.entries(
    playground.cluster.members.get(name)?.disk.save() ?? {},
  )) {
    data.put(path, new File(text));
  }
  return shellContainer(
    playground,
    name,
    { address: node.facts.address, node: name, enter: runInline },
    new Map([[DATA, { entry: data.root, readOnly: true }]]),
  );
}
