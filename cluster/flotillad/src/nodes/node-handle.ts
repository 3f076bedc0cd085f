import { join } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import { componentEnv, getDistribution, getResources, nodeCommand } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import {
  type AgentNode,
  COMPONENT_STATES,
  callAgent,
  type Presence,
} from "@flotilla/control/nodes.ts";
import { Code, RpcError, type ServerStreamMethod, type UnaryMethod } from "@flotilla/rpc";
import {
  NodeAgentService as Agent,
  type NodeComponent,
  NodeComponent_State,
  NodeService_State,
  NodeServiceRequest_Action,
  type NodeStatus,
  NodeStatus_Power,
  type PodScope,
  PowerRequest_Action,
  type ReplaceFilesRequest,
  type ReplacePodsRequest,
} from "@flotilla/rpc/node";
import { containerLogs, type Docker, loggedComponents, Supervised } from "@flotilla/supervisor";
import { getScopeLoss, type Permit } from "../gate/index.ts";
import { AgentClient } from "./agent-client.ts";
import { kubeletFiles, type NodeContext, nodeServices } from "./components.ts";
import { adviseStartingContainer } from "./container-advice.ts";
import { nodeConfig } from "./node-config.ts";

export type PowerState = "running" | "paused" | "dead";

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

const POWER_STATES: Record<NodeStatus_Power, PowerState> = {
  [NodeStatus_Power.OFF]: "dead",
  [NodeStatus_Power.ON]: "running",
  [NodeStatus_Power.PAUSED]: "paused",
};

/**
 * How long to wait for an agent to start. On an overloaded host, a process may need more than a
 * minute to start.
 */
const AGENT_START_MS = 180_000;
const AGENT_STOP_MS = 1000;
/** Timeout for a status request. The agent waits up to two seconds for the container runtime. */
const STATUS_TIMEOUT_MS = 10_000;
/** Timeout for a power action. A shutdown takes as long as the pods' grace periods allow. */
const POWER_TIMEOUT_MS = 3_600_000;
/** Timeout for erasing a node's files. A volume may have millions of them. */
const ERASE_TIMEOUT_MS = 3_600_000;

/**
 * A node of the cluster, as opposed to its Node object. Everything that happens on it is a call to
 * its agent.
 *
 * If flotillad runs the agent, the node keeps running while the agent restarts, and calls wait for
 * it. In a container, the node is dead when its agent is gone, and paused when it is silent.
 */
export class NodeHandle implements AgentNode {
  readonly name: string;
  readonly context: NodeContext;
  readonly agent: AgentClient;
  /** Called with each status of an agent that hasn't been configured yet. */
  onNewAgent: () => void = () => {};
  private readonly process: Supervised | undefined;
  private readonly podLogs: string;
  /** The last status of a configured agent. */
  private status: NodeStatus | undefined;

  constructor(context: NodeContext, deps: NodeHandleDeps) {
    const { layout, install, driver } = context;
    const { name } = context.node;
    const log = deps.log.with({ node: name });

    this.name = name;
    this.context = context;
    this.podLogs = layout.node(name).podLogs;

    const { enterNode } = driver;
    const flags = [`--name=${name}`, `--socket-dir=${layout.agents}`];
    // These files aren't on the node's disk, because the agent outlives its failure.
    const files = {
      logFile: join(layout.logs, `agent-${name}.log`),
      recordFile: join(layout.run, `agent-${name}.json`),
    };
    const argv = () => [
      ...(enterNode?.(context.node) ?? []),
      ...nodeCommand(install, "node-agent"),
      ...flags,
    ];
    this.process =
      enterNode &&
      new Supervised(
        { component: "node-agent", argv, env: componentEnv(install), ...files },
        { ...deps, log },
      );

    const events = {
      onStatus: (status: NodeStatus) => {
        if (status.configured) {
          this.status = status;
        } else {
          this.onNewAgent();
        }
      },
      onDisconnect: () => {
        if (!this.process) this.markDead();
      },
    };
    this.agent = new AgentClient(layout.agentSocket(name), events, { clock: deps.clock, log });
  }

  /**
   * Returns what is known about the node's container. If the node has none, the agent counts as
   * responsive, because flotillad keeps it running.
   */
  get container(): Presence {
    return this.process ? "responsive" : this.agent.presence;
  }

  get state(): PowerState {
    const state = POWER_STATES[this.status?.power ?? NodeStatus_Power.OFF];
    return this.container === "silent" && state === "running" ? "paused" : state;
  }

  /**
   * Returns whether the node is on, but its disk rejects all writes, because the host's disk was
   * full.
   */
  get hasFailedDisk(): boolean {
    return this.status?.diskFailed ?? false;
  }

  /** Returns why the node can open devices that aren't its own, or "" if it can't. */
  get deviceProblem(): string {
    return this.status?.deviceProblem ?? "";
  }

  /** Returns the Unix time at which the action FREEZE last stopped the node's processes. */
  get frozenMs(): number {
    return this.status?.frozenMs ?? 0;
  }

  /** Returns the MAC address of the node's network interface, or "" if it has none. */
  get peerAddress(): string {
    return this.status?.macAddress ?? "";
  }

  /**
   * Returns the kubelet's command line, its configuration and the node's size. The kubelet must be
   * restarted when they change.
   */
  get kubeletSettings(): string {
    const { context } = this;
    const kubelet = nodeServices(context).find(({ name }) => name === "kubelet");
    return JSON.stringify([
      kubelet,
      getDistribution(context.spec).findNodeProgram("kubelet", this.name),
      kubeletFiles(context),
      getResources(context.spec, context.node),
    ]);
  }

  /**
   * Calls the agent.
   * @throws UsageError if it refuses or can't be reached
   */
  async call<Q, R>(method: UnaryMethod<Q, R>, request: Q, timeoutMs?: number): Promise<R> {
    const unreachable = await this.reachAgent();
    return callAgent(this.agent.channel, method, request, { timeoutMs, unreachable });
  }

  /** Deletes the node's files, and moves the staged ones in. It powers the node off first. */
  async replaceFiles(request: ReplaceFilesRequest, permit: Permit): Promise<void> {
    permit.require({ kind: "node", node: this.name });
    this.agent.accept(await this.call(Agent.replaceFiles, request, ERASE_TIMEOUT_MS));
  }

  /** Kills the pods in a scope, deletes their volumes, and moves the staged ones in. */
  async replacePods(request: ReplacePodsRequest, permit: Permit): Promise<void> {
    permit.require(getScopeLoss(request.scope?.namespace ?? ""));
    await this.call(Agent.replacePods, request, ERASE_TIMEOUT_MS);
  }

  /** Removes the containers of the pods in a scope, and starts the kubelet. */
  async removePods(scope: PodScope, permit: Permit): Promise<void> {
    permit.require(getScopeLoss(scope.namespace));
    await this.call(Agent.removePods, scope, ERASE_TIMEOUT_MS);
  }

  /**
   * Calls a streaming method of the agent, until the agent ends the call or the signal aborts.
   * After an abort, it rejects with the signal's reason.
   */
  async stream<Q, R>(
    method: ServerStreamMethod<Q, R>,
    request: Q,
    signal: AbortSignal,
    onReply?: (reply: R) => void,
  ): Promise<void> {
    const unreachable = await this.reachAgent();
    try {
      for await (const reply of this.agent.channel.replies(method, request, { signal })) {
        onReply?.(reply);
      }
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof RpcError)) throw error;
      throw new UsageError(
        error.code === Code.UNAVAILABLE ? unreachable : `${this.name}: ${error.message}`,
        { cause: error },
      );
    }
  }

  /**
   * Waits for an agent that is restarting. Resolves to the message for a call that doesn't reach
   * it.
   */
  private async reachAgent(): Promise<string> {
    const { name, container } = this;
    if (container === "absent") {
      const nodes = this.context.spec.nodes.map((node) => node.name);
      const advice = adviseStartingContainer(name, nodes);
      throw new UsageError(`the container of ${name} is not running; ${advice}`);
    }
    if (container === "silent") {
      throw new UsageError(
        `the container of ${name} is paused; resume it with: docker compose unpause`,
      );
    }
    if (this.process?.isRestarting) await this.agent.waitUntilPresent(AGENT_START_MS);
    return `the agent of ${name} is not responding${this.process ? `; see ${this.process.spec.logFile}` : ""}`;
  }

  /**
   * Starts the agent if flotillad runs it, and sends it the node's current configuration. The
   * node's sandbox must exist.
   */
  async configure(): Promise<void> {
    if (this.process) {
      this.process.start();
      await this.agent.waitUntilPresent(AGENT_START_MS);
      const pid = this.process.process?.pid;
      if (pid !== undefined) await this.context.driver.delegateCgroups?.(pid);
    }
    this.agent.accept(await this.call(Agent.configure, nodeConfig(this.context)));
  }

  /** Powers the node on, with its current configuration. */
  async start(): Promise<void> {
    await this.configure();
    await this.power(PowerRequest_Action.ON);
  }

  async power(action: PowerRequest_Action): Promise<void> {
    this.agent.accept(await this.call(Agent.power, { action }, POWER_TIMEOUT_MS));
  }

  /**
   * Turns the node off with this power action. It does nothing if there is no agent, since nothing
   * runs then.
   */
  async powerOff(action: PowerRequest_Action): Promise<void> {
    const hasAgent = this.process
      ? this.process.adoptable() || this.process.isRestarting
      : this.container !== "absent" && this.status;
    if (!hasAgent) return;
    await this.configure();
    await this.power(action);
  }

  /** Stops the agent if flotillad runs it. The node must be off. */
  async stopAgent(): Promise<void> {
    await this.process?.stop(AGENT_STOP_MS);
  }

  /**
   * Starts the services that were stopped with `systemctl stop`. Resolves to a message for each one
   * that stays stopped, as it is disabled.
   */
  async startServices(): Promise<string[]> {
    if (this.state !== "running") return [];
    const { services } = await this.call(Agent.services, {
      action: NodeServiceRequest_Action.LIST,
      name: "",
    });
    const messages: string[] = [];
    for (const { name, disabled } of services.filter(
      ({ state }) => state === NodeService_State.STOPPED,
    )) {
      if (disabled) {
        messages.push(
          `${this.name}: ${name} is disabled; start it with: flotilla ssh ${this.name} systemctl enable --now ${name}`,
        );
      } else {
        await this.call(Agent.services, { action: NodeServiceRequest_Action.START, name });
      }
    }
    return messages;
  }

  /** Returns whether the agent runs this component, rather than the kubelet. */
  isService(component: string): boolean {
    return nodeServices(this.context).some(({ name }) => name === component);
  }

  /**
   * Returns the paths of a component's logs. If it runs in containers, the newest one's comes
   * first. They can also be read while the node is dead.
   */
  logFiles(component: string): string[] {
    const service = nodeServices(this.context).find(({ name }) => name === component);
    return service ? [service.logFile] : containerLogs(this.podLogs, component);
  }

  /**
   * Returns the components as the agent has last reported them. Without a report, they are inferred
   * from their logs.
   */
  knownComponents(): NodeComponent[] {
    const { status } = this;
    const exited =
      ({ service }: { service: boolean }) =>
      (component: string) => ({
        ...EXITED,
        component,
        service,
        restarts: 0,
      });
    if (!status) {
      const services = nodeServices(this.context).map(({ name }) => name);
      return [
        ...loggedComponents(this.podLogs).map(exited({ service: false })),
        ...services.map(exited({ service: true })),
      ];
    }
    if (this.container !== "silent") return status.components;
    return status.components.map((each) =>
      each.pid > 0 ? { ...each, state: NodeComponent_State.PAUSED } : each,
    );
  }

  /**
   * Asks the agent for the node's components. If the agent doesn't respond, returns the components
   * from its last report.
   */
  async components(): Promise<ComponentStatus[]> {
    if (this.agent.presence === "responsive") {
      const [result] = await Promise.allSettled([this.call(Agent.status, {}, STATUS_TIMEOUT_MS)]);
      if (result.status === "fulfilled") this.agent.accept(result.value);
    }
    return this.knownComponents().map(({ component, pid, state, restarts }) => ({
      name: `${component}-${this.name}`,
      component,
      node: this.name,
      pid,
      state: COMPONENT_STATES[state],
      restarts,
    }));
  }

  /** Closes this object's connections. The node keeps running. */
  release(): void {
    this.agent.close();
  }

  private markDead(): void {
    const { status } = this;
    if (!status) return;
    const components = status.components.map((each) => ({ ...each, ...EXITED }));
    this.status = { ...status, power: NodeStatus_Power.OFF, macAddress: "", components };
  }
}

const EXITED = { state: NodeComponent_State.EXITED, pid: 0, startedMs: 0 };
