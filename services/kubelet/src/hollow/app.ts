import type { HollowPool } from "@flotilla/api/hollow.ts";
import { type ClientConfig, createInformerFactory, type ReadFile } from "@flotilla/client";
import type { BaseDeps, Component } from "@flotilla/process";
import { connect } from "./connections.ts";
import { type DesiredNodes, Fleet, validatePools } from "./fleet.ts";
import { nodeLoggers } from "./log.ts";
import type { HollowNodeDeps } from "./node.ts";
import { type HollowServerConfig, startHollowServer } from "./server.ts";
import { RequestWindow } from "./window.ts";

/**
 * The maximum number of concurrent API requests. It is enough to keep the API servers busy, and to
 * let etcd commit many writes at once.
 */
const MAX_REQUESTS_IN_FLIGHT = 32;

export interface HollowNodesConfig {
  /**
   * The API client's configuration. Its user must be allowed to impersonate nodes, as an
   * administrator is.
   */
  client: ClientConfig;
  pools: readonly HollowPool[];
  /** Defaults to a free port on 127.0.0.1. */
  server?: HollowServerConfig;
  /**
   * Defaults to "warnings". The other events are more than half of the requests for a new node or
   * pod.
   */
  events?: HollowNodeDeps["events"];
}

export interface HollowNodes extends Component {
  /** Brings the nodes into the desired state. See `Fleet.apply`. */
  apply(desired: DesiredNodes): void;
  /** Returns how many nodes are still starting. See `Fleet.starting`. */
  starting(): number;
}

/**
 * Runs hollow nodes in this process. They register in the background, and retry until the API
 * server is available. After `stop`, their Node objects stay in the API.
 * @throws Error if a pool is invalid, or the server's port is in use
 */
export async function startHollowNodes(
  deps: BaseDeps & { readFile: ReadFile },
  config: HollowNodesConfig,
): Promise<HollowNodes> {
  const { clock, random, log } = deps;
  const { pools, events = "warnings", server: listen = { address: "127.0.0.1", port: 0 } } = config;
  validatePools(pools);

  const connections = connect(deps, config.client);
  const server = await startHollowServer(deps, listen);

  const stopped = new AbortController();
  const sharedInformers = createInformerFactory({
    clock,
    random,
    log,
    client: connections.getClient("hollow-nodes"),
  });
  sharedInformers.start(stopped.signal);

  const fleet = new Fleet({
    clock,
    random,
    getLog: nodeLoggers(clock, log),
    getClient: connections.getClient,
    window: new RequestWindow(MAX_REQUESTS_IN_FLIGHT),
    sharedInformers,
    server: { address: listen.address, port: server.port },
    events,
  });
  fleet.apply({ pools });

  return {
    apply: (desired) => fleet.apply(desired),
    starting: () => fleet.starting(),
    async stop() {
      fleet.apply({ pools: [] });
      stopped.abort();
      connections.close();
      server.stop();
    },
  };
}
