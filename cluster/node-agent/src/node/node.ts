import type { BaseDeps } from "@flotilla/process";
import { Channel } from "@flotilla/rpc";
import type { NodeConfig, NodePaths } from "@flotilla/rpc/node";
import { Container } from "../sandbox/container.ts";
import { NodeDevices } from "../sandbox/devices.ts";
import { Host } from "../sandbox/host.ts";
import { Namespaces } from "../sandbox/namespaces.ts";
import type { Sandbox } from "../sandbox/sandbox.ts";
import { Components } from "./components.ts";
import { NodePids } from "./node-pids.ts";
import { combineRuntimes, nodeRuntime, withAgentPids } from "./node-runtime.ts";
import { Power } from "./power.ts";
import { Services } from "./services.ts";

export interface AgentDeps extends BaseDeps {
  /** The pid of the container's main process, if the node is a container. */
  containerPid?: number | undefined;
}

/** The node that this agent runs on. Its name, paths, sandbox and set of services never change. */
export class Node {
  /** The latest configuration. Don't keep a copy. */
  config: NodeConfig;
  readonly paths: NodePaths;
  readonly sandbox: Sandbox;
  readonly pids: NodePids;
  readonly services: Services;
  readonly components: Components;
  readonly power: Power;
  /** The CRI API of the node's container runtimes. It reports pids as the agent sees them. */
  readonly runtime: Pick<Channel, "call">;
  /** The TCP port at which this agent is reached, if the node is a whole host. */
  readonly agentPort: number | undefined;
  private readonly channels: Channel[] = [];

  /** @throws Error if the configuration is incomplete */
  constructor(config: NodeConfig, deps: AgentDeps) {
    if (!config.paths) throw new Error("the configuration has no paths");
    this.config = config;
    this.paths = config.paths;
    this.agentPort = config.sandbox?.$case === "host" ? config.sandbox.value.agentPort : undefined;
    this.sandbox = createSandbox(this, deps);
    this.pids = new NodePids(this.sandbox);

    const connect = (socket: string) => {
      const channel = new Channel(`unix://${socket}`, { clock: deps.clock });
      this.channels.push(channel);
      return channel;
    };
    const own = withAgentPids(connect(this.paths.criSocket), this.pids);
    const all = config.docker ? combineRuntimes(own, connect(config.docker.criSocket)) : own;
    this.runtime = nodeRuntime(config.name, all);

    this.services = new Services(this, deps);
    this.components = new Components(this, own, deps.clock);
    this.power = new Power(this, deps);
  }

  /** Closes the agent's connections. The node keeps running. */
  close(): void {
    this.sandbox.close();
    for (const channel of this.channels) channel.close();
  }
}

function createSandbox(node: Pick<Node, "config" | "paths">, deps: AgentDeps): Sandbox {
  const { name, sandbox, services } = node.config;
  const getRoot = () => {
    const config = node.config.rootFileSystem;
    if (!config) throw new Error("the configuration has no root file system");
    return { paths: node.paths, config };
  };
  const devices = new NodeDevices(() => node.config, deps.log);

  switch (sandbox?.$case) {
    case "namespaces":
      return new Namespaces(name, sandbox.value, getRoot, devices, deps);
    case "container":
      return new Container(
        sandbox.value,
        getRoot,
        devices,
        services.map(({ logFile }) => logFile),
        deps,
      );
    case "host":
      return new Host();
    default:
      throw new Error("the configuration has no sandbox");
  }
}
