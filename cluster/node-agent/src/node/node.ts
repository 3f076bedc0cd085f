import type { BaseDeps } from "@flotilla/process";
import { Channel } from "@flotilla/rpc";
import type { NodeConfig, NodePaths } from "@flotilla/rpc/node";
import { Container } from "../sandbox/container.ts";
import { Host } from "../sandbox/host.ts";
import { Namespaces } from "../sandbox/namespaces.ts";
import type { Sandbox } from "../sandbox/sandbox.ts";
import { Components } from "./components.ts";
import { nodeRuntime } from "./node-runtime.ts";
import { Power } from "./power.ts";
import { Services } from "./services.ts";

export interface AgentDeps extends BaseDeps {
  /**
   * Returns the address that packets to a peer have when they leave the node, if the node
   * translates it.
   */
  wireAddress?: (address: string) => string;
}

/** The node that this agent runs on. Its name, paths, sandbox and set of services never change. */
export class Node {
  /** The latest configuration. Don't keep a copy. */
  config: NodeConfig;
  readonly paths: NodePaths;
  readonly sandbox: Sandbox;
  readonly services: Services;
  readonly components: Components;
  readonly power: Power;
  /** The container runtime's CRI API. */
  readonly runtime: Pick<Channel, "call">;
  /** On a host: the TCP port at which this agent is reached. */
  readonly agentPort: number | undefined;
  readonly wireAddress: (address: string) => string;
  private readonly channel: Channel;

  /** @throws Error if the configuration is incomplete */
  constructor(config: NodeConfig, deps: AgentDeps) {
    if (!config.paths) throw new Error("the configuration has no paths");
    this.config = config;
    this.paths = config.paths;
    this.agentPort = config.sandbox?.$case === "host" ? config.sandbox.value.agentPort : undefined;
    this.wireAddress = deps.wireAddress ?? ((address) => address);
    this.sandbox = createSandbox(config, deps);
    this.channel = new Channel(`unix://${this.paths.criSocket}`, { clock: deps.clock });
    this.runtime = nodeRuntime(config.name, this.channel);
    this.services = new Services(this, deps);
    this.components = new Components(this, deps.clock);
    this.power = new Power(this, deps);
  }

  /** Closes the agent's connections. The node keeps running. */
  close(): void {
    this.sandbox.close();
    this.components.close();
    this.channel.close();
  }
}

function createSandbox({ name, sandbox, services }: NodeConfig, deps: BaseDeps): Sandbox {
  switch (sandbox?.$case) {
    case "namespaces":
      return new Namespaces(name, sandbox.value);
    case "container":
      return new Container(
        sandbox.value,
        services.map(({ logFile }) => logFile),
        deps,
      );
    case "host":
      return new Host();
    default:
      throw new Error("the configuration has no sandbox");
  }
}
