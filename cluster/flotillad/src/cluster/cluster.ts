import { mkdirSync, readFileSync } from "node:fs";
import { Leases } from "@flotilla/api";
import { joinHostPort, retry, withTimeout } from "@flotilla/base";
import { type ApiClient, createClient, loadKubeconfig } from "@flotilla/client";
import { createNodeHttp } from "@flotilla/client/rest/node-http.ts";
import {
  type ClusterSpec,
  type ClusterStatus,
  describeSpec,
  getHostAddress,
  getRole,
  isMember,
  type Layout,
  listControlPlanes,
  listNodes,
  type NodeSpec,
  nodeAddress,
  withKernelProxy,
} from "@flotilla/cluster-spec";
import type { Leaders, Steps } from "@flotilla/control";
import { leaseHolder } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { requireNode } from "@flotilla/control/nodes.ts";
import { TunnelSockets } from "@flotilla/control/tunnel-sockets.ts";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import { caCertHash } from "@flotilla/pki";
import { PowerRequest_Action } from "@flotilla/rpc/node";
import { CRI_PREFIX, readNodeFile, type Supervised, unmountSecrets } from "@flotilla/supervisor";
import {
  choosePort,
  cloudToken,
  createCloud,
  createRelay,
  getInside,
  type HeldPort,
  listeningDescriptor,
  PortMappings,
  ServiceForwards,
  startRelay,
} from "../access/index.ts";
import { etcdCredentials, saveCas, writeHostKubeconfigs } from "../certificates/index.ts";
import {
  type ClusterState,
  type DownCause,
  isRestoring,
  type PendingOperation,
  recordDown,
  writeState,
} from "../config/index.ts";
import { HostServices, Isolator, tryOpenUplink, type Uplink } from "../egress/index.ts";
import { listPendingLosses, type Permit } from "../gate/index.ts";
import {
  type ComponentStatus,
  CrashLoopDetector,
  createHollowProcess,
  HollowNodes,
  kubeletFiles,
  lastError,
  type NodeHandle,
  NodeProvisioner,
  notOnHollowNode,
  type PrepareResult,
  type ProvisionerDeps,
} from "../nodes/index.ts";
import { LocalRegistry } from "../registry/index.ts";
import { ServiceProxy } from "../service-proxy/index.ts";
import { EtcdLeaderFinder } from "./leaders.ts";
import { observeNode, planMemberships } from "./membership.ts";

/**
 * How long a start waits for a node's container. After that the node is down until its container
 * starts.
 */
const CONTAINER_WAIT_MS = 20_000;
const LEASE_DELETION_MS = 1_000;
const PROXY_WAIT_MS = 30_000;
const PROXY_HEALTH_PORT = 10256;

export interface ClusterDeps extends ProvisionerDeps {
  /** The cluster's link to the outside. Undefined if the gateway and the nodes already have one. */
  uplink: Uplink | undefined;
  /** The address at which the API and the port for Services listen on the host. */
  bindAddress: string;
}

export interface LaunchOptions {
  steps: Steps;
  /** The nodes on which to rewrite manifests that the user has removed. */
  restoreManifestsOn?: readonly string[];
}

/**
 * A cluster: its nodes, the relay in front of its API servers, and its ingress and egress paths.
 *
 * Owns the `<state>` directory. Invariants:
 * 1. Everything is persisted before it runs. If flotillad crashes at any point, the next one can
 *    continue.
 * 2. Every startup step checks what already exists, so starting is idempotent.
 */
export class Cluster {
  readonly layout: Layout;
  readonly state: ClusterState;
  private readonly deps: ClusterDeps;
  private readonly provisioner: NodeProvisioner;
  private readonly nodes = new Map<string, NodeHandle>();
  /**
   * `prepared` has the nodes whose files this flotillad has written. `adopting` has the nodes that
   * are being handed to a new agent.
   */
  private readonly prepared = new Set<string>();
  private readonly adopting = new Set<string>();
  /** The hollow nodes. They are not part of `all`, because they have no agents. */
  readonly hollow: HollowNodes;
  private readonly relay: Supervised;
  /** The simulated cloud provider. It only runs if the spec enables it. */
  private readonly cloud: Supervised;
  private readonly etcdLeader: EtcdLeaderFinder;
  readonly forwards: ServiceForwards;
  /** The node through which external traffic is routed. */
  private gateway: string | undefined;
  readonly tunnels: TunnelSockets;
  private readonly mappings: PortMappings;
  private readonly registry: LocalRegistry;
  readonly serviceProxy: ServiceProxy;
  /** The API's port on the host, reserved from its allocation until the relay listens on it. */
  private heldPort: HeldPort | undefined;
  private readonly hostServices: HostServices;
  /** Filters the cluster's outbound traffic. Undefined unless the cluster is isolated. */
  readonly isolator: Isolator | undefined;
  private client: ApiClient | undefined;
  /**
   * The text of the kubeconfig that `client` was created from. The API's port changes if another
   * process took it while the cluster was down, and the CA changes with each `kubeadm init`.
   */
  private clientKubeconfig: string | undefined;
  /**
   * Whether the first launch has tried to choose the API's port. Until then, the admin kubeconfig
   * may be missing or out of date.
   */
  isPrepared = false;
  /**
   * Whether `followKubeadm` has yet to apply all of a change. It makes sure that a failure is
   * retried.
   */
  private isFollowing = false;
  /** Whether an experiment needs kube-proxy in nftables mode. `NftablesHolds` sets it. */
  isNftablesHeld = false;

  constructor(layout: Layout, state: ClusterState, deps: ClusterDeps) {
    this.layout = layout;
    this.state = state;
    this.deps = deps;
    this.provisioner = new NodeProvisioner(layout, state, deps);
    this.relay = createRelay(layout, state, deps, async () => {
      const held =
        this.heldPort ?? (await listeningDescriptor(this.spec.apiPort, deps.bindAddress));
      this.heldPort = undefined;
      return held;
    });
    this.cloud = createCloud(layout, () => this.spec, deps);
    this.hollow = new HollowNodes(state, {
      ...deps,
      process: createHollowProcess(layout, deps),
      save: () => this.save(),
    });
    this.etcdLeader = new EtcdLeaderFinder(deps.clock);

    const listRunningNodes = () =>
      this.listEntryNodes().filter(({ name }) => this.node(name)?.state === "running");
    const findNodeAddress = () => listRunningNodes().map((node) => nodeAddress(this.spec, node))[0];
    this.forwards = new ServiceForwards(layout.forwardSocket, () => this.apiClient(), {
      ...deps,
      findNodeAddress,
    });
    this.tunnels = new TunnelSockets(layout.run, (address) =>
      forwardServer(layout.forwardSocket, () => address),
    );
    this.mappings = new PortMappings(layout.forwardSocket, deps, listRunningNodes);
    this.registry = new LocalRegistry(layout, deps);
    const { forwardSocket } = layout;
    this.serviceProxy = new ServiceProxy({
      ...deps,
      forwardSocket,
      spec: () => this.spec,
      client: () => this.apiClient(),
    });
    const { isolation, network } = this.spec;
    this.isolator = isolation && new Isolator(isolation, network, layout.addressNames, deps);
    this.hostServices = new HostServices(layout, { ...deps, isolator: this.isolator });
    for (const { name } of listNodes(this.spec)) this.addHandle(name);
  }

  get spec(): ClusterSpec {
    return this.state.spec;
  }

  get status(): ClusterStatus {
    return this.state.status;
  }

  /** Returns the spec, with the proxy mode that experiments currently ask for. */
  get effectiveSpec(): ClusterSpec {
    return this.isNftablesHeld ? withKernelProxy(this.spec) : this.spec;
  }

  /** Returns the KubeletConfiguration of the first node. The others only differ by their disks. */
  get kubeletConfiguration(): string {
    return kubeletFiles(this.all()[0]!.context)["config.yaml"];
  }

  all(): NodeHandle[] {
    return [...this.nodes.values()];
  }

  node(name: string): NodeHandle | undefined {
    return this.nodes.get(name);
  }

  /**
   * Returns the real node with this name.
   * @throws UsageError that lists the nodes, if there is no such real node
   */
  requireNode(name: string): NodeHandle {
    if (this.hollow.has(name)) throw new UsageError(notOnHollowNode(name));
    return requireNode(this.all(), name);
  }

  private addHandle(name: string): void {
    const node = this.provisioner.create(name);
    node.onNewAgent = () => {
      if (!this.prepared.has(name) || this.adopting.has(name) || this.state.desired !== "running") {
        return;
      }
      this.adopting.add(name);
      this.adopt(node)
        .catch((error) =>
          this.deps.log.warn("could not start a node with its new agent", { node: name, error }),
        )
        .finally(() => this.adopting.delete(name));
    };
    this.nodes.set(name, node);
  }

  /**
   * Configures a node's new agent, and starts the node unless it must stay down. An agent is new
   * after it has crashed, or after a user has started the node's container.
   */
  private adopt(node: NodeHandle): Promise<void> {
    if (!this.deps.driver.capabilities.managesNodes) this.setDown(node.name, false);
    return this.state.down.includes(node.name) || isRestoring(this.state)
      ? node.configure()
      : node.start();
  }

  /**
   * Records that a node was stopped or killed (`down`), or started. A node stays down until it is
   * explicitly started.
   */
  setDown(name: string, down: boolean, cause?: DownCause): void {
    recordDown(this.state, [name], down, cause);
    this.save();

    const routed = down
      ? this.updateRoutes()
      : this.waitForProxy(name).then(() => this.updateRoutes());
    routed.catch((error) =>
      this.deps.log.debug("could not update the routes into the cluster", { error }),
    );
  }

  save(): void {
    writeState(this.layout.clusterFile, this.state);
  }

  /**
   * Records that an operation is about to erase data, so that the next flotillad can finish it. If
   * that can't be saved, the state stays as it was.
   * @param changes further changes of the state, which are saved in the same write
   * @throws UsageError if another operation has to be finished first
   */
  commit(pending: PendingOperation, permit: Permit, changes: Partial<ClusterState> = {}): void {
    for (const loss of listPendingLosses(pending)) permit.require(loss);

    const earlier = this.state.pending?.kind;
    if (earlier === "remove-nodes" || (earlier === "restore" && pending.kind !== "restore")) {
      throw new UsageError("an earlier operation is unfinished; finish it with: flotilla start");
    }

    writeState(this.layout.clusterFile, { ...this.state, ...changes, pending });
    Object.assign(this.state, changes, { pending });
  }

  /** Records that the pending operation is finished. */
  clearPending(): void {
    this.state.pending = undefined;
    this.save();
  }

  /** Records that a pending in-place restore won't be finished. */
  markRestoreFailed(): void {
    const { pending } = this.state;
    if (pending?.kind !== "restore-in-place") return;
    this.state.pending = { ...pending, kind: "failed-restore" };
    this.save();
  }

  /** Returns a client that connects to the API servers through the relay's socket for tools. */
  apiClient(): ApiClient {
    const { clock, random, log } = this.deps;
    const readFile = (path: string) => readFileSync(path, "utf8");
    if (!this.client) {
      const config = loadKubeconfig(this.layout.superAdminKubeconfig, readFile);
      const http = createNodeHttp(config.server, config.tls, this.layout.apiSocket);
      this.client = createClient({ clock, random, log, readFile, http }, config);
      this.clientKubeconfig = readFile(this.layout.superAdminKubeconfig);
    }
    return this.client;
  }

  private closeClient(): void {
    this.client?.close();
    this.client = undefined;
  }

  /**
   * Prepares files, networks and nodes, and starts their processes, without waiting for readiness.
   * Also runs when flotillad restarts after a crash.
   */
  async launch(options: LaunchOptions): Promise<void> {
    // Child processes create the node networks and start the agents while this process issues the
    // certificates.
    const sandboxes = this.createSandboxes();
    const files = this.writeFiles(sandboxes, options);

    // Don't return an error while networks are still being created.
    await Promise.allSettled([files, sandboxes]);
    this.isPrepared = true;
    await files;

    await this.powerOn(sandboxes, options.steps);
    await this.connectEtcd();
    await this.hostServices.open(this.spec, getHostAddress(this.spec.network));
    this.hostServices.watchServices(this.spec, this.apiClient());
    await this.forwards.restore(this.state.forwards);
    await this.followKubeadm();
  }

  /** Catches up with what kubeadm has done on blank nodes: `init`, `join` and `reset`. */
  async followKubeadm(): Promise<void> {
    const { spec, layout } = this;
    if (!spec.blank || isRestoring(this.state)) return;

    const nodes = spec.nodes.map((node) => ({
      membership: getRole(this, node),
      observation:
        this.node(node.name)?.state === "running"
          ? observeNode((path) => readNodeFile(layout.node(node.name).root, path))
          : undefined,
    }));
    const { memberships, adopt } = planMemberships(caCertHash(this.ca), nodes);
    const changed = spec.nodes.filter((_, i) => memberships[i] !== nodes[i]!.membership);
    if (changed.length === 0 && !adopt && !this.isFollowing) return;

    this.isFollowing = true;
    if (adopt) saveCas(layout, adopt);
    this.writeKubeconfigs();
    this.change(spec, {
      ...this.status,
      caHash: caCertHash(this.ca),
      memberships: Object.fromEntries(spec.nodes.map(({ name }, i) => [name, memberships[i]!])),
    });
    this.deps.log.info("kubeadm has changed nodes", { nodes: changed.map(({ name }) => name) });

    // The defaults of etcdctl list the control plane nodes.
    for (const { name } of this.all()) this.provisioner.prepareTools(name);
    this.hostServices.watchServices(this.spec, this.apiClient());
    await this.updateRoutes();
    await startRelay(this.relay);
    await this.connectEtcd();
    this.isFollowing = false;
  }

  private async createSandboxes(): Promise<void> {
    await this.deps.driver.ensure(listNodes(this.spec), this.spec.network);
    await this.startAgents();
  }

  private writeFiles(
    sandboxes: Promise<void>,
    { steps, restoreManifestsOn = [] }: LaunchOptions,
  ): Promise<void> {
    const { random } = this.deps;
    return steps.step("prepare", "Preparing certificates and manifests", async () => {
      if (this.spec.cloud) cloudToken(this.layout, random);
      await Promise.all([
        this.provisioner.prepareAll(),
        this.status.nodeStorage?.kind === "disk" && sandboxes,
      ]);
      await this.reserveApiPort();

      for (const { name } of listNodes(this.spec)) {
        const { kept } = this.prepare(name, { restore: restoreManifestsOn.includes(name) });
        for (const message of kept) steps.info(message);
      }

      this.writeKubeconfigs();
    });
  }

  private writeKubeconfigs(): void {
    const { clock, random } = this.deps;
    const env = { nowMs: clock.now(), random };
    writeHostKubeconfigs(this.layout, { spec: this.spec, cas: this.provisioner.cas(), env });
    const text = readFileSync(this.layout.superAdminKubeconfig, "utf8");
    if (text !== this.clientKubeconfig) this.closeClient();
  }

  private powerOn(sandboxes: Promise<void>, steps: Steps): Promise<void> {
    const { driver, uplink, log } = this.deps;
    // Workers in containers are added as their containers appear.
    const description = driver.capabilities.managesNodes
      ? describeSpec(this.spec)
      : "the nodes in their containers";

    return steps.step("nodes", `Starting ${description}`, async () => {
      await sandboxes;
      for (const message of (await this.isolator?.open()) ?? []) steps.info(message);
      await this.updateRoutes();
      await startRelay(this.relay);
      if (this.spec.cloud) this.cloud.start();
      await this.startNodes();

      const missing =
        uplink && !this.isolator ? await tryOpenUplink(uplink, this.spec.network, log) : [];
      for (const message of [...missing, ...driver.limits()]) steps.info(message);
      const problem = this.all().find(({ deviceProblem }) => deviceProblem)?.deviceProblem;
      if (problem) steps.info(`Warning: root on a node can open this host's disks (${problem})`);
    });
  }

  /**
   * Makes all agents ready for calls, without starting a node.
   * @throws UsageError if a node's container isn't running
   */
  async provision(): Promise<void> {
    const { driver } = this.deps;
    mkdirSync(this.layout.logs, { recursive: true });
    await driver.ensure(listNodes(this.spec), this.spec.network);
    if (driver.capabilities.managesNodes) return this.startAgents();
    await Promise.all(
      this.all().map((node) =>
        node.agent.waitUntilPresent(CONTAINER_WAIT_MS).then(() => node.configure()),
      ),
    );
  }

  /** Starts the agents that flotillad runs, and has them mount the nodes' disks. */
  private async startAgents(): Promise<void> {
    if (!this.deps.driver.capabilities.managesNodes) return;
    mkdirSync(this.layout.agents, { recursive: true });
    const start = async (node: NodeHandle) => {
      await node.configure();
      if (this.status.nodeStorage?.kind === "disk") {
        await node.power(PowerRequest_Action.MOUNT_DISK);
      }
    };
    await Promise.all(this.all().map(start));
  }

  private async startNodes(): Promise<void> {
    const start = async (node: NodeHandle) => {
      if (node.container === "absent" && !(await node.agent.waitUntilPresent(CONTAINER_WAIT_MS))) {
        this.setDown(node.name, true);
      }
      if (node.container === "responsive") await node.start();
    };
    await Promise.all(
      this.all()
        .filter((node) => !this.state.down.includes(node.name))
        .map((node) => start(node)),
    );
  }

  private async connectEtcd(): Promise<void> {
    const access = etcdCredentials(this.provisioner.cas(), this.deps.clock, this.deps.random);
    this.etcdLeader.close();
    await this.etcdLeader.open(
      listControlPlanes(this),
      this.layout.run,
      this.layout.forwardSocket,
      access,
    );
  }

  /**
   * Waits until a node's kube-proxy has rules, because traffic that moved there earlier would be
   * lost. Gives up after a while, since there may be no kube-proxy.
   */
  private async waitForProxy(name: string): Promise<void> {
    const { clock } = this.deps;
    const node = listNodes(this.spec).find((each) => each.name === name);
    const isRouteIntact =
      this.gateway !== undefined &&
      this.gateway !== name &&
      !this.state.down.includes(this.gateway);
    if (
      !node ||
      !isRouteIntact ||
      this.listEntryNodes().find((each) => !this.state.down.includes(each.name))?.name !== name
    ) {
      return;
    }

    const check = () => this.checkProxy(node);
    await retry(clock, { timeoutMs: PROXY_WAIT_MS, intervalMs: 250 }, check).catch((error) =>
      this.deps.log.debug("kube-proxy is not live", { node: name, error }),
    );
  }

  /** Rejects unless the node's kube-proxy has applied its rules. */
  async checkProxy(node: NodeSpec): Promise<void> {
    const target = joinHostPort(nodeAddress(this.spec, node), PROXY_HEALTH_PORT);
    await withTimeout(this.deps.clock, 1000, (signal) =>
      getInside(this.layout.forwardSocket, target, "/livez", signal),
    );
  }

  /**
   * Returns the nodes through which traffic can enter. Only nodes that have joined the cluster run
   * kube-proxy. If none has joined, it returns all nodes.
   */
  private listEntryNodes(): NodeSpec[] {
    const { spec } = this;
    const members = spec.nodes.filter((node) => isMember(getRole(this, node)));
    return members.length > 0 ? members : spec.nodes;
  }

  /** Routes external traffic through the first node that isn't down. */
  private async updateRoutes(): Promise<void> {
    const gateway = this.listEntryNodes().find(({ name }) => !this.state.down.includes(name));
    this.gateway = gateway?.name;
    if (gateway) await this.deps.driver.routeThrough(gateway, this.spec.network);
  }

  /** Writes a node's files according to the current spec. See `NodeProvisioner.prepare`. */
  prepare(name: string, { restore = false } = {}): PrepareResult {
    const result = this.provisioner.prepare(name, restore);
    this.prepared.add(name);
    return result;
  }

  /**
   * Opens the host ports for the Service proxy, the registry and the port mappings.
   * @throws Error if one can't be bound
   */
  async openPorts(): Promise<void> {
    const port = await this.serviceProxy.open(this.deps.bindAddress, this.spec.servicesPort);
    if (port !== this.spec.servicesPort) {
      // Compose doesn't publish the next free port.
      if (!this.deps.driver.capabilities.usesHostNetwork && this.spec.servicesPort) {
        throw new UsageError(
          `port ${this.spec.servicesPort} is in use in this container; choose another FLOTILLA_SERVICES_PORT`,
        );
      }
      this.spec.servicesPort = port;
      this.save();
    }
    await this.setFixedPorts(this.spec);
  }

  /**
   * Opens the host ports for a spec's port mappings and registry, which can't fall back to another
   * port. Closes the ones that the spec no longer has.
   */
  async setFixedPorts(spec: ClusterSpec): Promise<void> {
    await this.mappings.set(spec);
    await this.registry.set(spec.registryPort);
  }

  /** Returns the components of all nodes, or of those that match `predicate`. */
  async components(
    predicate: (node: NodeHandle) => boolean = () => true,
  ): Promise<ComponentStatus[]> {
    const nodes = this.all().filter(predicate);
    return (await Promise.all(nodes.map((node) => node.components()))).flat();
  }

  /** Starts watching for crash loops. The returned function rejects once a component is in one. */
  watchFailures(): () => Promise<void> {
    const runningComponents = () => this.components(({ state }) => state === "running");
    return new CrashLoopDetector(this.deps.clock, runningComponents, (component) =>
      this.findLastError(component),
    ).check;
  }

  /**
   * Returns the last error in a component's logs, or undefined if there is none. Its newest
   * container may not have failed yet.
   */
  findLastError(component: ComponentStatus): string | undefined {
    const files = this.node(component.node)?.logFiles(component.component) ?? [];
    for (const file of files) {
      const error = lastError(readFileSync(file, "utf8").replace(CRI_PREFIX, ""));
      if (error) return error;
    }
    return undefined;
  }

  get ca(): string {
    return this.provisioner.cas().ca.cert;
  }

  /**
   * Returns the identity of a component's leader: its node, and a suffix that changes with each
   * election, such as "cp1_7".
   */
  leader(component: keyof Leaders): Promise<string | undefined> {
    return component === "etcd"
      ? this.etcdLeader.find()
      : leaseHolder(this.deps.clock, this.apiClient(), component);
  }

  /** Returns the node of each leader. */
  async leaders(): Promise<Leaders> {
    const names = ["etcd", "kube-scheduler", "kube-controller-manager"] as const;
    const found = await Promise.all(
      names.map(async (name) => [name, (await this.leader(name))?.split("_")[0]]),
    );
    return Object.fromEntries(found.filter(([, node]) => node !== undefined));
  }

  async stop(): Promise<void> {
    await this.hollow.stop();
    await Promise.all(this.all().map((node) => node.powerOff(PowerRequest_Action.QUIESCE)));
    await this.deleteManagerLease();
    await Promise.all(this.all().map((node) => node.powerOff(PowerRequest_Action.SHUT_DOWN)));
    await Promise.all(this.all().map((node) => node.stopAgent()));
    await Promise.all([this.relay.stop(1000), this.cloud.stop(1000), this.registry.stop()]);
    this.release();
    await this.deps.uplink?.close(this.spec.network);
    await this.deps.driver.destroy();
    await unmountSecrets(this.layout.state, this.deps.log);
  }

  /**
   * Deletes the controller manager's lease. A controller manager keeps its lease when it exits, so
   * the next start would have to wait for the lease to expire. All controller managers must have
   * stopped.
   */
  private async deleteManagerLease(): Promise<void> {
    const { clock, log } = this.deps;
    await withTimeout(clock, LEASE_DELETION_MS, async (signal) =>
      this.apiClient().delete(Leases, "kube-controller-manager", {
        namespace: "kube-system",
        signal,
      }),
    ).catch((error) => log.debug("could not delete the controller manager's lease", { error }));
  }

  /**
   * Closes this process's listeners and connections before flotillad exits. The cluster keeps
   * running.
   */
  release(): void {
    for (const node of this.all()) node.release();
    this.hollow.release();
    this.hostServices.close();
    this.tunnels.close();
    this.etcdLeader.close();
    this.forwards.close();
    this.mappings.close();
    this.registry.release();
    this.serviceProxy.close();
    this.heldPort?.release();
    this.heldPort = undefined;
    this.closeClient();
  }

  /** Replaces the spec. New nodes are started by the next `launch`. */
  change(spec: ClusterSpec, status = this.status): void {
    const before = this.spec;
    this.state.spec = spec;
    this.state.status = status;
    this.hollow.specChanged(before);
    for (const name of this.nodes.keys()) {
      if (!listNodes(spec).some((node) => node.name === name)) this.dropHandle(name);
    }
    for (const { name } of listNodes(spec)) if (!this.nodes.has(name)) this.addHandle(name);
    this.save();
  }

  /** Removes a node and its data. */
  async remove(name: string, permit: Permit): Promise<void> {
    permit.require({ kind: "node", node: name });
    const node = this.requireNode(name);
    await node.powerOff(PowerRequest_Action.CUT);
    await node.stopAgent();
    await this.deps.driver.remove(node.context.node);
    await this.provisioner.erase(name, permit);
    this.dropHandle(name);
    this.state.down = this.state.down.filter((other) => other !== name);
    this.state.spec = { ...this.spec, nodes: this.spec.nodes.filter((node) => node.name !== name) };
    delete this.status.memberships?.[name];
    this.save();
  }

  private dropHandle(name: string): void {
    this.nodes.get(name)?.release();
    this.nodes.delete(name);
    this.prepared.delete(name);
  }

  /**
   * Reserves the API port on the host. The port from the first `up` is kept unless another process
   * has taken it.
   */
  private async reserveApiPort(): Promise<void> {
    if (this.relay.process || this.relay.adoptable() || this.heldPort) return;
    this.heldPort = await choosePort(this.spec.apiPort, this.deps.bindAddress);
    if (this.heldPort.port === this.spec.apiPort) return;
    this.spec.apiPort = this.heldPort.port;
    this.save();
  }
}
