import { SimMember, SimNetwork, type Simulator } from "@flotilla/etcd/virtual";
import { SimulatedRuntime } from "@flotilla/kubelet/simulated";
import { FileTree, loadDirectory } from "@flotilla/shell";
import { apiServer, type RunningServer } from "../components/api-server.ts";
import { controllerManager } from "../components/controller-manager.ts";
import { type IdentityGenerator, newCandidate } from "../components/election.ts";
import { type Failover, flagValue } from "../components/failover.ts";
import { type KubeletOptions, kubelet } from "../components/kubelet/kubelet.ts";
import type { KubeletServer } from "../components/kubelet/kubelet-server.ts";
import { scheduler } from "../components/scheduler.ts";
import { ServiceNetwork } from "../components/services.ts";
import { NodeContainers, type NodeDeps } from "../containers/node-containers.ts";
import { PodNetwork, podsUrl, type Server } from "../network/pod-network.ts";
import { type Program, Supervisor } from "../virtual/supervisor.ts";
import { etcdComponent, type NodeComponent, processComponent } from "./component.ts";
import type { LoggingSimulator } from "./logs.ts";
import type { SavedNodes } from "./saved.ts";
import { controlPlanePods } from "./static-pods.ts";

export interface NodeSpec {
  readonly name: string;
  readonly role: "control-plane" | "worker";
  readonly address: string;
}

export interface ClusterSize {
  readonly controlPlanes: number;
  readonly workers: number;
}

/**
 * The limits of an etcd member. They are lower than a real member's, because the files are in
 * memory too. Snapshots and WAL rotation are still rare.
 */
const LIMITS = { snapshotCount: 2000, maxLogEntries: 1000, maxSegmentBytes: 1 << 20 };
/**
 * The API servers' history retention. Three control plane nodes share one tab's memory, so they
 * retain less history than real ones.
 */
const RETENTION = { maxHistory: 200, compactionMs: 60_000, eventTtlSeconds: 900 };
const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
const WORKER = "node-role.kubernetes.io/worker";

/** A simulated node and everything that runs on it. */
export class SimulatedNode {
  readonly facts: NodeSpec;
  readonly components: NodeComponent[] = [];
  /** The network addresses of the node's processes. */
  readonly urls: string[] = [];
  readonly runtime: SimulatedRuntime;
  /** The files of the kubelet, of pods' volumes and of hostPaths. */
  readonly disk = new FileTree();
  readonly containers: NodeContainers;
  private isOn = true;
  private isPaused = false;

  constructor(
    facts: NodeSpec,
    simulator: Simulator,
    network: PodNetwork,
    subnet: string,
    lookUp: NodeDeps["lookUp"],
  ) {
    this.facts = facts;
    this.containers = new NodeContainers({
      simulator,
      node: facts.name,
      address: facts.address,
      disk: this.disk,
      network,
      lookUp,
    });
    this.runtime = new SimulatedRuntime(simulator, {
      node: facts.name,
      subnet,
      backend: this.containers,
    });
    this.urls.push(podsUrl(facts.name));
    this.containers.setPower(true);
  }

  get state(): "running" | "paused" | "dead" {
    if (!this.isOn) return "dead";
    return this.isPaused ? "paused" : "running";
  }

  powerOff(): void {
    this.isOn = this.isPaused = false;
    for (const process of this.components) process.powerOff();
    this.runtime.powerOff();
    this.containers.setPower(false);
  }

  powerOn(): void {
    this.isOn = true;
    this.containers.setPower(true);
    for (const process of this.components) process.powerOn();
  }

  pause(): void {
    this.isPaused = true;
    for (const process of this.components) process.pause();
    this.containers.pause();
  }

  resume(): void {
    this.isPaused = false;
    for (const process of this.components) process.resume();
    this.containers.resume();
  }
}

export interface ClusterDeps {
  readonly simulator: LoggingSimulator;
  /** Returns the REST API of a node's API server. */
  readonly getRestApi: (node: string) => Server;
  /** Called when an API server starts. */
  readonly serving: (node: string, server: RunningServer) => void;
  /** A snapshot to resume from. */
  readonly saved?: SavedNodes | undefined;
  readonly failover: Failover;
}

/**
 * The other control plane nodes start this much later than the first, as when a cluster is
 * bootstrapped. The nodes are ready by then. Starting all at once would take 50% more CPU time up
 * to that point.
 */
const OTHERS_MS = 300;
/** How often a restored component is polled, so that it can be paused again as soon as it runs. */
const PAUSE_AGAIN_MS = 5;

/** A cluster of simulated nodes that run the real control plane components. */
export class BrowserCluster {
  readonly network: SimNetwork;
  readonly nodes: readonly SimulatedNode[];
  /** The etcd members, by node. */
  readonly members = new Map<string, SimMember>();
  /** The addresses of the API servers. */
  readonly servers: readonly string[];
  /**
   * The leader election identities of the schedulers and controller managers, by `component-node`.
   */
  readonly candidates = new Map<string, string>();
  private readonly simulator: LoggingSimulator;
  readonly pods: PodNetwork;
  readonly serviceNetwork: ServiceNetwork;
  readonly failover: Failover;
  /** Replaces kube-proxy and DNS on all nodes. */
  private readonly services: Supervisor;
  private readonly kubelets = new Map<string, KubeletServer>();
  private readonly saved: SavedNodes | undefined;

  constructor(
    { simulator, serving, getRestApi, saved, failover }: ClusterDeps,
    { controlPlanes, workers }: ClusterSize = { controlPlanes: 3, workers: 3 },
  ) {
    this.simulator = simulator;
    this.saved = saved;
    this.failover = failover;
    this.network = new SimNetwork(simulator);

    const facts = [
      ...named("cp", "control-plane", controlPlanes, 11),
      ...named("worker", "worker", workers, 21),
    ];
    this.servers = facts
      .filter(({ role }) => role === "control-plane")
      .map(({ name }) => this.getUrl("kube-apiserver", name));
    const services = new ServiceNetwork(facts, this.servers);
    this.serviceNetwork = services;
    this.pods = new PodNetwork(this.network, services);
    this.services = new Supervisor(simulator, this.network, "services", services.program);

    this.nodes = facts.map(
      (one, at) =>
        new SimulatedNode(one, simulator, this.pods, `10.244.${at}`, (name, client) =>
          services.lookUp(name, client),
        ),
    );

    const controlPlaneNodes = this.nodes.filter(({ facts: { role } }) => role === "control-plane");
    this.addEtcd(controlPlaneNodes);
    for (const [at, node] of controlPlaneNodes.entries()) this.addControlPlane(node, at, serving);
    for (const [at, node] of this.nodes.entries()) {
      this.addKubelet(node, at, getRestApi(node.facts.name));
    }
  }

  node(name: string): SimulatedNode | undefined {
    return this.nodes.find(({ facts }) => facts.name === name);
  }

  /** Returns whether a control plane node can reach a quorum of etcd members. */
  hasQuorum(name: string): boolean {
    const local = this.members.get(name)?.url;
    if (local === undefined) return false;
    const isReachable = ({ url, running, isPaused }: SimMember) =>
      running &&
      !isPaused &&
      (url === local || !(this.network.isCut(local, url) || this.network.isCut(url, local)));
    return [...this.members.values()].filter(isReachable).length > this.members.size / 2;
  }

  start(): void {
    this.services.start();
    const { off = [], paused = [], nodeDisks = {} } = this.saved ?? {};
    for (const node of this.nodes) {
      const { name } = node.facts;
      for (const [path, entry] of loadDirectory(nodeDisks[name] ?? {}).entries) {
        node.disk.put(path, entry);
      }
      if (off.includes(name)) {
        node.powerOff();
      } else {
        for (const process of node.components) this.powerOn(process);
      }
      if (paused.includes(name)) node.pause();
      for (const process of node.components) {
        if (paused.includes(name) || paused.includes(`${process.component}-${name}`)) {
          this.pauseAgain(process);
        }
      }
    }
  }

  private powerOn(process: NodeComponent): void {
    const isFirst = process.component === "kubelet" || process.node === this.nodes[0]?.facts.name;
    if (process.component === "etcd") return; // it starts by itself
    if (isFirst) {
      process.powerOn();
    } else {
      this.simulator.after(
        OTHERS_MS,
        () => this.node(process.node)?.state !== "dead" && process.powerOn(),
      );
    }
  }

  private pauseAgain(process: NodeComponent): void {
    process.pause();
    const isDone = process.state === "paused" || this.node(process.node)?.state === "dead";
    if (!isDone) this.simulator.after(PAUSE_AGAIN_MS, () => this.pauseAgain(process));
  }

  /**
   * Returns the generator of a component's leader election identities. The first process after a
   * restore reuses the saved identity, so it still holds the lease and no candidate has to wait for
   * that to expire.
   */
  private candidate(component: string, node: string): IdentityGenerator {
    const key = `${component}-${node}`;
    let old = this.saved?.candidates[key];
    return (random) => {
      const name = old ?? newCandidate(node)(random);
      old = undefined;
      this.candidates.set(key, name);
      return name;
    };
  }

  private addEtcd(controlPlaneNodes: readonly SimulatedNode[]): void {
    const { simulator, network } = this;
    const initialCluster = controlPlaneNodes
      .map(({ facts: { name } }) => `${name}=http://${name}:2380`)
      .join(",");
    for (const { facts, components: processes, urls } of controlPlaneNodes) {
      const { name } = facts;
      const onViolation = (what: string) => simulator.note(name, what);
      const member = new SimMember(simulator, network, {
        name,
        initialCluster,
        state: "new",
        rules: {},
        injectBug() {},
        onViolation,
        limits: LIMITS,
        fastFailover: this.failover === "fast",
      });
      member.disk.load(this.saved?.disks[name] ?? {});
      this.members.set(name, member);
      urls.push(member.url);
      processes.push(etcdComponent(name, member, simulator));
    }
  }

  private addControlPlane(node: SimulatedNode, at: number, serving: ClusterDeps["serving"]): void {
    const { name, address } = node.facts;
    const local = rotated(this.servers, at);
    const etcdServers = rotated([...this.members.values()], at).map(({ url }) => url);
    const nodes = this.nodes.map(({ facts }) => facts.name);
    const onViolation = (what: string) => this.simulator.note(`kube-apiserver-${name}`, what);
    const started = (server: RunningServer) => serving(name, server);

    this.add(
      node,
      "kube-apiserver",
      apiServer({
        address,
        etcdServers,
        nodes,
        tamper() {},
        onViolation: onViolation,
        started,
        kubelets: (one) => this.kubelets.get(one),
        pods: { network: this.pods, node: name },
        retention: RETENTION,
        failover: this.failover,
      }),
    );

    this.add(
      node,
      "kube-controller-manager",
      controllerManager(
        local,
        name,
        this.candidate("kube-controller-manager", name),
        this.failover,
      ),
    );

    this.add(
      node,
      "kube-scheduler",
      scheduler(local, name, this.candidate("kube-scheduler", name), this.failover),
    );
  }

  private addKubelet(node: SimulatedNode, at: number, restApi: Server): void {
    const { facts, runtime, containers } = node;
    const { name, address, role } = facts;
    const registration: KubeletOptions["config"] =
      role === "worker"
        ? { nodeLabels: { [WORKER]: "" } }
        : {
            nodeLabels: { [CONTROL_PLANE]: "" },
            registerTaints: [{ key: CONTROL_PLANE, effect: "NoSchedule" }],
          };
    const config = {
      ...registration,
      nodeStatusFrequencyMs: flagValue(this.failover, "kubelet", "node-status-update-frequency"),
      leaseDurationSeconds: flagValue(this.failover, "kubelet", "node-lease-duration-seconds"),
    };

    const listens = (port: KubeletServer) => void this.kubelets.set(address, port);
    const programs = { containers, network: this.pods, listens };
    const member = this.members.get(name);
    const staticPods =
      member &&
      controlPlanePods({
        simulator: this.simulator,
        components: node.components,
        images: containers.images,
        address,
        etcdUrl: member.url,
        apiServer: restApi,
      });

    this.add(
      node,
      "kubelet",
      kubelet({
        node: name,
        address,
        servers: rotated(this.servers, at),
        runtime,
        config,
        programs,
        staticPods,
      }),
    );
  }

  private add(node: SimulatedNode, component: string, program: Program): void {
    const { name } = node.facts;
    const process = new Supervisor(this.simulator, this.network, `${component}-${name}`, program);
    node.urls.push(process.url);
    node.components.push(processComponent({ node: name, component }, process));
  }

  private getUrl(component: string, node: string): string {
    return `http://${component}-${node}:6444`;
  }
}

const named = (prefix: string, role: NodeSpec["role"], count: number, octet: number): NodeSpec[] =>
  Array.from({ length: count }, (_, at) => ({
    name: `${prefix}${at + 1}`,
    role,
    address: `172.30.0.${octet + at}`,
  }));

/** Rotates a list, so that different components prefer different servers. */
const rotated = <T>(list: readonly T[], by: number): T[] => [
  ...list.slice(by % list.length),
  ...list.slice(0, by % list.length),
];
