import { closeSync, mkdirSync, openSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { sleep, type Timer, unlessErrorCode } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";
import { streamHandler, toGrpc, unaryHandler } from "@flotilla/control/grpc-errors.ts";
import { sendDescriptor } from "@flotilla/linux/console.ts";
import { bind, type Handlers, type RunningServer, startServer } from "@flotilla/rpc";
import {
  NodeAgentService,
  NodeComponent_State,
  type NodeConfig,
  NodeServiceRequest_Action,
  type NodeStatus,
  NodeStatus_Power,
  PowerRequest_Action,
} from "@flotilla/rpc/node";
import { FaultAgent } from "./faults/fault-agent.ts";
import { LocalFaults } from "./faults/fault-host.ts";
import { createNodeFault } from "./faults/node-faults.ts";
import { watchConnections } from "./node/connections.ts";
import { serveExec } from "./node/exec.ts";
import { execInPod } from "./node/exec-in-pod.ts";
import { listeningPods } from "./node/listening.ts";
import { LoopbackForwarder } from "./node/loopback-forwarder.ts";
import { type AgentDeps, Node } from "./node/node.ts";
import { signalTarget } from "./node/signals.ts";
import { NodeFiles } from "./snapshots/files.ts";
import { Freezer } from "./snapshots/freezer.ts";
import { removePods } from "./snapshots/pods.ts";

const HEARTBEAT_MS = 1000;
/** The time for `reboot` and its shell to exit before the node shuts down. */
const REPLY_MS = 200;
/**
 * How often a watch reads the state of known processes, and how often it asks the container runtime
 * for new ones.
 */
const WATCH_MS = { fast: { poll: 80, list: 2000 }, idle: { poll: HEARTBEAT_MS, list: 30_000 } };
/**
 * A file that the container engine creates with the container, mounts into it, and deletes with it.
 */
const CONTAINER_FILE = "/etc/hostname";

/** The objects that the agent creates when it is first configured. */
interface Configured {
  node: Node;
  faultAgent: FaultAgent;
  faults: LocalFaults;
  files: NodeFiles;
}

/** Implements flotilla.node.v1.NodeAgent. */
export class Agent {
  private readonly deps: AgentDeps;
  private readonly registry: LoopbackForwarder;
  private configured: Configured | undefined;
  private server: RunningServer | undefined;
  private toolsServer: Promise<RunningServer | undefined> | undefined;
  private crashTimer: Timer | undefined;
  private sequence = 0;

  constructor(deps: AgentDeps) {
    this.deps = deps;
    this.registry = new LoopbackForwarder(deps.log);
  }

  /** Returns the agent's node, or undefined until the agent is configured. */
  get node(): Node | undefined {
    return this.configured?.node;
  }

  /** Serves the API on a unix socket. No other agent may be using it. */
  async serve(socket: string): Promise<void> {
    rmSync(socket, { force: true });
    const freezer = new Freezer(`${socket}.frozen`, this.deps);
    await freezer.thaw();
    const handlers = { ...this.handlers(), ...this.snapshotHandlers(freezer) };
    this.server = await startServer({
      address: `unix:${socket}`,
      services: [bind(NodeAgentService, handlers)],
    });
    this.deps.log.info("serving", { socket });
  }

  /** Heals all faults and stops serving. The node keeps running. */
  async close(): Promise<void> {
    await this.configured?.faults.healAll();
    this.crashTimer?.cancel();
    this.registry.set(undefined);
    this.node?.close();
    await (await this.toolsServer)?.stop();
    await this.server?.stop();
  }

  private handlers(): Handlers<typeof NodeAgentService> {
    const { clock, log } = this.deps;
    const done = async (operation: Promise<void>) => operation.then(() => ({}));

    return {
      configure: unaryHandler((config) => this.configure(config)),
      status: unaryHandler(async () => {
        await this.node?.components.list();
        return this.status();
      }),
      watch: streamHandler(({ fast }, send, signal) => this.watch(fast, send, signal)),
      power: unaryHandler(async ({ action }) => {
        await this.require().node.power.perform(action);
        return this.status();
      }),
      services: unaryHandler(async (request) => ({
        services: await this.runningNode().services.control(request),
      })),
      signal: unaryHandler(async (request) => ({
        processes: await signalTarget(this.require().node, clock, request),
      })),
      exec: (stream) => serveExec(stream, () => this.runningNode(), clock),
      listening: unaryHandler(async ({ pods }) => ({
        pods: await listeningPods(this.require().node.runtime, pods),
      })),
      execInPod: unaryHandler((request) => execInPod(this.runningNode().runtime, request)),
      watchConnections: streamHandler((_, send, signal) => watchConnections(clock, send, signal)),
      warmUp: unaryHandler(() => done(this.require().faultAgent.prepare())),
      prepareFault: unaryHandler((fault) => this.require().faults.prepare(fault)),
      applyFault: unaryHandler((fault) => this.require().faults.apply(fault)),
      faultEffect: unaryHandler((fault) => this.require().faults.effect(fault)),
      healFault: unaryHandler((fault) => done(this.require().faults.heal(fault))),
      sendContainerFile: unaryHandler(({ socket }) => {
        const fd = openSync(CONTAINER_FILE, "r");
        try {
          sendDescriptor(socket, fd);
        } finally {
          closeSync(fd);
        }
        log.debug("sent the container's file", { socket });
        return {};
      }),
    };
  }

  private snapshotHandlers(freezer: Freezer): Handlers<typeof NodeAgentService> {
    return {
      freeze: streamHandler(({ exceptComponents }, send, signal) =>
        freezer.freezeUntil(signal, this.require().node, exceptComponents, () => send({})),
      ),
      saveFiles: streamHandler((request, _, signal) => this.require().files.save(request, signal)),
      stageFiles: streamHandler((request, _, signal) =>
        this.require().files.stage(request, signal),
      ),
      replaceFiles: unaryHandler(async (request) => {
        await this.require().files.replace(request);
        return this.status();
      }),
      findChangedFile: unaryHandler(async (request) => ({
        path: await this.require().files.findChanged(request),
      })),
      replacePods: unaryHandler(async (request) => {
        await this.require().files.replacePods(request);
        return {};
      }),
      removePods: unaryHandler(async (scope) => {
        const node = this.runningNode();
        const start = { action: NodeServiceRequest_Action.START, name: "kubelet" };
        await removePods(node, scope).finally(() => node.services.control(start));
        return {};
      }),
    };
  }

  configure(config: NodeConfig): NodeStatus {
    this.configured ??= this.create(config);
    const { node } = this.configured;
    node.config = config;
    this.registry.set(config.registry);
    if (node.power.state !== NodeStatus_Power.OFF) node.power.applyResources();
    return this.status();
  }

  private create(config: NodeConfig): Configured {
    const { deps } = this;
    const node = new Node(config, deps);
    const { argv = [], env = {} } = config.faultAgent ?? {};
    const faultAgent = new FaultAgent({ clock: deps.clock, command: () => argv, env });
    const faults = new LocalFaults(
      (fault) => createNodeFault(node, { clock: deps.clock, agent: faultAgent }, fault),
      deps,
    );

    this.crashTimer = deps.clock.setInterval(() => {
      this.inBackground(node.power.restartIfCrashed());
      this.inBackground(Promise.resolve().then(() => node.sandbox.devices?.reconcile()));
    }, HEARTBEAT_MS);
    const socket = config.rootFileSystem?.toolsSocket;
    if (socket) {
      this.toolsServer = this.serveTools(socket, node).catch(
        (error) => void deps.log.error("systemctl and reboot can't reach the agent", { error }),
      );
    }

    return { node, faultAgent, faults, files: new NodeFiles(node, deps) };
  }

  /** Serves the node's own `systemctl` and `reboot`. No other call is available on the node. */
  private async serveTools(socket: string, node: Node): Promise<RunningServer> {
    const handlers: Handlers<typeof NodeAgentService> = {
      services: unaryHandler(async (request) => ({
        services: await this.runningNode().services.control(request),
      })),
      // It responds first, because the caller is one of the processes that will be terminated.
      power: unaryHandler(({ action }) => {
        if (action !== PowerRequest_Action.REBOOT && action !== PowerRequest_Action.SHUT_DOWN) {
          throw new UsageError("a node can only reboot itself, or shut itself down");
        }
        this.deps.clock.setTimeout(() => this.inBackground(node.power.perform(action)), REPLY_MS);
        return this.status();
      }),
    };
    mkdirSync(dirname(socket), { recursive: true });
    rmSync(socket, { force: true });
    return startServer({ address: `unix:${socket}`, services: [bind(NodeAgentService, handlers)] });
  }

  private inBackground(action: Promise<void>): void {
    action.catch((error) => this.deps.log.error("could not switch the node's power", { error }));
  }

  private require(): Configured {
    if (!this.configured) throw new UsageError("the node is still starting; retry");
    return this.configured;
  }

  private runningNode(): Node {
    const { node } = this.require();
    const { name } = node.config;
    if (node.power.state !== NodeStatus_Power.OFF) return node;
    throw toGrpc(new UsageError(`${name} is not running; start it with: flotilla start ${name}`));
  }

  private status(): NodeStatus {
    const { node } = this;
    return {
      sequence: ++this.sequence,
      configured: node !== undefined,
      power: node?.power.state ?? NodeStatus_Power.OFF,
      // Those that the agent hasn't seen yet are read from the node's disk, which may have failed.
      components: unlessErrorCode(["EIO"], () => node?.components.describe()) ?? [],
      diskFailed: node?.power.hasFailedDisk ?? false,
      frozenMs: node?.power.frozenMs ?? 0,
      deviceProblem: node?.sandbox.devices?.problem ?? "",
      macAddress: node?.sandbox.link()?.macAddress ?? "",
    };
  }

  private async watch(
    fast: boolean,
    send: (status: NodeStatus) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.deps;
    const { poll, list } = fast ? WATCH_MS.fast : WATCH_MS.idle;
    let sent = { text: "", atMs: 0 };
    while (!signal.aborted) {
      const status = this.status();
      const text = JSON.stringify({ ...status, sequence: 0 });
      if (text !== sent.text || clock.monotonic() - sent.atMs >= HEARTBEAT_MS - poll) {
        send(status);
        sent = { text, atMs: clock.monotonic() };
      }
      // The kubelet will soon restart a component that has exited.
      const hasExited = status.components.some(({ state }) => state === NodeComponent_State.EXITED);
      if (status.power === NodeStatus_Power.ON) {
        this.node?.components.refresh(hasExited ? poll : list);
      }
      await sleep(clock, poll, signal);
    }
  }
}
