import type { Clock, Logger, Random } from "@flotilla/base";
import { resourcesOf } from "@flotilla/cluster-spec";
import type { NodeService, NodeServiceRequest, NodeShellReply } from "@flotilla/rpc/control";
import { containerLogs, isPaused, Supervised, SystemContainers } from "@flotilla/supervisor";
import { kubeletConfig, type NodeContext, nodeProcessSpecs, type ServiceSpec } from "./components.ts";
import type { Docker } from "./docker.ts";
import { LocalPower } from "./local-power.ts";
import type { Power, PowerState } from "./power.ts";
import { controlServices } from "./services.ts";
import { nodeShell } from "./shell.ts";

export interface ComponentStatus {
  name: string;
  component: string;
  node: string;
  pid: number;
  state: "running" | "paused" | "exited";
  restarts: number;
}

export interface NodeHandleDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  docker: Docker;
}

/** A node of the cluster, as opposed to its Node object. `power` starts and stops it; the other members inspect what runs on it. */
export class NodeHandle {
  readonly context: NodeContext;
  readonly power: Power;
  private readonly specs: readonly ServiceSpec[];
  private readonly supervised: readonly Supervised[];
  private readonly containers: SystemContainers;

  constructor(context: NodeContext, deps: NodeHandleDeps) {
    this.context = context;
    const { name } = context.node;
    const paths = context.layout.node(name);
    const log = deps.log.with({ node: name });
    this.specs = nodeProcessSpecs(context);
    this.supervised = this.specs.map((spec) => new Supervised(spec, { ...deps, log }));
    this.containers = new SystemContainers(paths.criSocket, paths.podLogs, deps.clock);
    this.power = new LocalPower(context, { ...deps, log }, this.supervised, this.containers);
  }

  get name(): string {
    return this.context.node.name;
  }

  get state(): PowerState {
    return this.power.state;
  }

  /** Returns the command prefix that runs a process in the node's network. */
  enter(): string[] {
    return this.context.hosts.enter(this.context.node);
  }

  /** Returns how to open a shell on the node. */
  shell(): NodeShellReply {
    return nodeShell(this.context);
  }

  /** Starts, stops or restarts the kubelet or a container runtime, and returns the state of all of them. @throws UsageError */
  services(request: Pick<NodeServiceRequest, "action" | "name">): Promise<NodeService[]> {
    return controlServices(this.supervised, request, (name) => this.specs.find(({ component }) => component === name)?.command() ?? []);
  }

  /** Starts the services that were stopped with `systemctl stop`. */
  startServices(): void {
    if (this.state === "running") for (const service of this.supervised) service.start();
  }

  /** The kubelet's command line and configuration, and the size of its node. It must be restarted when they change. */
  get kubeletSettings(): string {
    const { spec, node } = this.context;
    return JSON.stringify([this.find("kubelet")?.spec.argv(), kubeletConfig(this.context), resourcesOf(spec, node)]);
  }

  /** The file of the node's PID namespace, if it has one. */
  get processNamespace(): string | undefined {
    return this.context.hosts.processes(this.context.node);
  }

  /** Path of a component's log. For a component that runs in a container this is the log of its newest container. */
  logFile(component: string): string | undefined {
    return this.logFiles(component)[0];
  }

  /** Paths of a component's logs. If it runs in containers, the newest one's comes first. */
  logFiles(component: string): string[] {
    const daemon = this.find(component)?.spec.logFile;
    return daemon ? [daemon] : containerLogs(this.context.layout.node(this.name).podLogs, component);
  }

  /** Closes this object's connections. The node keeps running. */
  release(): void {
    this.containers.close();
  }

  find(component: string): Supervised | undefined {
    return this.supervised.find((process) => process.spec.component === component);
  }

  async components(): Promise<ComponentStatus[]> {
    const status = (component: string, rest: Pick<ComponentStatus, "pid" | "state" | "restarts">): ComponentStatus => ({
      name: `${component}-${this.name}`,
      component,
      node: this.name,
      ...rest,
    });
    const daemon = this.supervised.map((each) => {
      const id = each.process;
      const state = !id ? "exited" : isPaused(id) ? "paused" : "running";
      return status(each.spec.component, { pid: id?.pid ?? 0, state, restarts: each.restartCount });
    });
    const pods = (await this.containers.list()).map(({ component, main, state, attempt }) =>
      status(component, { pid: main?.pid ?? 0, state, restarts: attempt }),
    );
    return [...pods, ...daemon];
  }
}
