import { readFileSync } from "node:fs";
import { type ApiClient, createClient, loadKubeconfig } from "@flotilla/client";
import type { Layout } from "@flotilla/cluster-spec";
import { type ClusterSpec, controlPlanesOf, describeSpec, machinesOf } from "@flotilla/cluster-spec";
import type { Leaders, Steps } from "@flotilla/control";
import { leaseHolder } from "@flotilla/control";
import { InsideSockets } from "@flotilla/control/tunnel-sockets.ts";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import { CRI_PREFIX, type Supervised, unmountAll, unmountSecrets } from "@flotilla/supervisor";
import {
  choosePort,
  cloudToken,
  createCloud,
  createRelay,
  type HeldPort,
  listeningDescriptor,
  PortMappings,
  ServiceForwards,
} from "../access/index.ts";
import { adminKubeconfig, storeAccess } from "../certificates/index.ts";
import { type ClusterState, writeState } from "../config/index.ts";
import { HostServices, openAnyway, type WayOut } from "../egress/index.ts";
import {
  type ComponentStatus,
  clusterLabels,
  type Driver,
  FailureWatch,
  lastError,
  type Machine,
  MachineMaker,
  type MakerPorts,
  ownContainer,
  type Prepared,
  removeContainers,
} from "../nodes/index.ts";
import { ServicesPort } from "../service-proxy/index.ts";
import { StoreLeader } from "./leaders.ts";

export interface ClusterPorts extends Omit<MakerPorts, "hosts"> {
  driver: Driver;
  wayOut: WayOut;
  /** The address at which the API and the port for Services listen on the host. */
  bindAddress: string;
}

/**
 * A cluster: its machines, the relay in front of its API servers, and its ways in and out.
 *
 * Owns the folder `<state>`. Invariants:
 * 1. Everything is written to the state folder before it runs. If flotillad dies at any point, the next one can continue.
 * 2. Every step of a start first looks at what exists already, so a start can be repeated without harm.
 */
export class Cluster {
  readonly layout: Layout;
  readonly state: ClusterState;
  private readonly ports: ClusterPorts;
  private readonly maker: MachineMaker;
  private readonly machines = new Map<string, Machine>();
  private readonly relay: Supervised;
  /** The pretended cloud. It only runs if the cluster has one. */
  private readonly cloud: Supervised;
  private readonly storeLeader: StoreLeader;
  readonly forwards: ServiceForwards;
  readonly inside: InsideSockets;
  private readonly mappings: PortMappings;
  readonly servicesPort: ServicesPort;
  /** The API's port on the host, held from the moment it is chosen until the relay listens on it. */
  private heldPort: HeldPort | undefined;
  private readonly hostServices: HostServices;
  private client: ApiClient | undefined;
  /** The port to which `client` connects. The API moves if another program has taken its port while the cluster was down. */
  private clientPort: number | undefined;
  /** False until the first launch has tried to choose the API's port. Until then, the admin kubeconfig may be missing or out of date. */
  isPrepared = false;

  constructor(layout: Layout, state: ClusterState, ports: ClusterPorts) {
    this.layout = layout;
    this.state = state;
    this.ports = ports;
    this.maker = new MachineMaker(layout, () => this.spec, { ...ports, hosts: ports.driver });
    this.relay = createRelay(
      layout,
      () => this.spec,
      ports,
      async () => {
        const held = this.heldPort ?? (await listeningDescriptor(this.spec.apiPort, ports.bindAddress));
        this.heldPort = undefined;
        return held;
      },
    );
    this.cloud = createCloud(layout, () => this.spec, ports);
    this.storeLeader = new StoreLeader(ports.clock);
    this.forwards = new ServiceForwards(layout.forwardSocket, () => this.apiClient(), ports);
    this.inside = new InsideSockets(layout.run, (address) => forwardServer(layout.forwardSocket, () => [address]));
    this.mappings = new PortMappings(layout.forwardSocket);
    const { forwardSocket } = layout;
    this.servicesPort = new ServicesPort({ ...ports, forwardSocket, spec: () => this.spec, client: () => this.apiClient() });
    this.hostServices = new HostServices(layout, ports);
    for (const { name } of machinesOf(this.spec)) this.machines.set(name, this.maker.make(name));
  }

  get spec(): ClusterSpec {
    return this.state.spec;
  }

  all(): Machine[] {
    return [...this.machines.values()];
  }

  machine(name: string): Machine | undefined {
    return this.machines.get(name);
  }

  /** Remembers that a user has stopped or killed a machine (`down`) or started it. A machine that is down stays so until it is started. */
  setDown(name: string, down: boolean): void {
    const others = this.state.down.filter((other) => other !== name);
    this.state.down = down ? [...others, name] : others;
    this.save();
    this.routeIn().catch((error) => this.ports.log.debug("could not change the way in", { error }));
  }

  save(): void {
    writeState(this.layout.clusterFile, this.state);
  }

  /** A client that reaches the API servers through the relay, as kubectl does. */
  apiClient(): ApiClient {
    const { clock, random, log } = this.ports;
    const readFile = (path: string) => readFileSync(path, "utf8");
    if (!this.client) {
      const config = loadKubeconfig(this.layout.adminKubeconfig, readFile);
      this.client = createClient({ clock, random, log, readFile }, config);
      this.clientPort = Number(/:(\d+)$/.exec(config.server)?.[1]);
    }
    return this.client;
  }

  private closeClient(): void {
    this.client?.close();
    this.client = undefined;
  }

  /**
   * Prepares files, networks and machines, and starts their processes. It doesn't wait until the cluster answers. The same
   * happens when flotillad starts again after a crash.
   * @param restore names of machines on which manifests are written again that the user has removed
   */
  async launch(steps: Steps, restore: readonly string[]): Promise<void> {
    const { clock, random, driver, wayOut, log } = this.ports;
    // Other programs create the machines' networks. Meanwhile this process makes the certificates.
    const hosts = driver.ensure(machinesOf(this.spec), this.spec.network);
    const preparing = steps.step("prepare", "Preparing certificates and manifests", async () => {
      if (this.spec.cloud) cloudToken(this.layout, random);
      await this.maker.prepareAll();
      await this.settlePort();
      for (const { name } of machinesOf(this.spec))
        for (const message of this.prepare(name, restore.includes(name)).kept) steps.info(message);
      adminKubeconfig(this.layout, this.spec, this.maker.authorities(), { now_ms: clock.now(), random });
      if (this.clientPort !== this.spec.apiPort) this.closeClient();
    });
    await Promise.allSettled([preparing, hosts]); // after an error, nothing may go on creating networks
    this.isPrepared = true;
    await preparing;
    await steps.step("machines", `Starting ${describeSpec(this.spec)}`, async () => {
      await hosts;
      await this.routeIn();
      this.relay.start();
      if (this.spec.cloud) this.cloud.start();
      await this.startMachines();
      const missing = await openAnyway(wayOut, this.spec.network, log);
      for (const message of [...missing, ...driver.limits()]) steps.info(message);
    });
    await this.openStore();
    await this.hostServices.open(this.spec, this.apiClient(), driver.hostAddress(this.spec.network));
    await this.forwards.restore(this.state.forwards);
  }

  private async startMachines(): Promise<void> {
    const wanted = this.all().filter(({ name }) => !this.state.down.includes(name));
    await Promise.all(wanted.map(({ power }) => power.start()));
  }

  private async openStore(): Promise<void> {
    const access = storeAccess(this.maker.authorities(), this.ports.clock, this.ports.random);
    this.storeLeader.close();
    await this.storeLeader.open(controlPlanesOf(this.spec), this.layout.run, this.layout.forwardSocket, access);
  }

  /** Leads connections from outside through the first machine that the user hasn't stopped or killed. */
  private async routeIn(): Promise<void> {
    const through = machinesOf(this.spec).find(({ name }) => !this.state.down.includes(name));
    if (through) await this.ports.driver.routeThrough(through, this.spec.network);
  }

  /** Writes a machine's files according to the current spec, as `MachineMaker.prepare` does. */
  prepare(name: string, restore: boolean): Prepared {
    return this.maker.prepare(name, restore);
  }

  /** Opens the ports of the host that lead to Services and to ports of machines. @throws Error if one can't be had */
  async openPorts(): Promise<void> {
    const port = await this.servicesPort.open(this.ports.bindAddress, this.spec.servicesPort);
    if (port !== this.spec.servicesPort) {
      this.spec.servicesPort = port;
      this.save();
    }
    await this.mappings.set(this.spec);
  }

  /** Returns the components of all machines, or of those that `wanted` accepts. */
  async components(wanted: (machine: Machine) => boolean = () => true): Promise<ComponentStatus[]> {
    const machines = this.all().filter(wanted);
    return (await Promise.all(machines.map((machine) => machine.components()))).flat();
  }

  /** Begins to watch for components that end again and again. The returned function throws once there is one. */
  watchFailures(): () => Promise<void> {
    const ours = () => this.components(({ state }) => state === "running");
    return new FailureWatch(this.ports.clock, ours, (component) => this.lastWords(component)).check;
  }

  /** The last error in a component's logs, or undefined if there is none. Its newest container may not have failed yet. */
  lastWords(component: ComponentStatus): string | undefined {
    const files = this.machine(component.machine)?.logFiles(component.component) ?? [];
    for (const file of files) {
      const error = lastError(readFileSync(file, "utf8").replace(CRI_PREFIX, ""));
      if (error) return error;
    }
    return undefined;
  }

  get ca(): string {
    return this.maker.authorities().ca.cert;
  }

  /** Identifies who leads a component now, by the machine and a part that differs each time: "cp1_7". */
  leader(component: keyof Leaders): Promise<string | undefined> {
    return component === "etcd" ? this.storeLeader.find() : leaseHolder(this.ports.clock, this.apiClient(), component);
  }

  /** The machines on which the leaders run. */
  async leaders(): Promise<Leaders> {
    const names = ["etcd", "kube-scheduler", "kube-controller-manager"] as const;
    const found = await Promise.all(names.map(async (name) => [name, (await this.leader(name))?.split("_")[0]]));
    return Object.fromEntries(found.filter(([, machine]) => machine !== undefined));
  }

  async stop(): Promise<void> {
    await Promise.all(this.all().map((machine) => machine.power.quiesce()));
    await Promise.all(this.all().map((machine) => machine.power.stop()));
    await Promise.all([this.relay.stop(1000), this.cloud.stop(1000)]);
    this.release();
    await this.ports.wayOut.close(this.spec.network);
    await this.ports.driver.destroy();
    await unmountSecrets(this.layout.state, this.ports.log);
    // If flotillad runs in a container, that may be removed next. Nobody else would know what belongs to the pods.
    if (this.spec.runtime !== "docker" || !ownContainer(readFileSync("/proc/self/mountinfo", "utf8"))) return;
    await this.removeContainers();
    await unmountAll(this.layout.state, this.ports.log);
  }

  private async removeContainers(): Promise<void> {
    if (await this.ports.docker.answers()) await removeContainers(this.ports, clusterLabels(this.spec.name, this.layout));
  }

  /** Closes what this process itself has open, before flotillad ends. The cluster goes on running. */
  release(): void {
    for (const machine of this.all()) machine.release();
    this.hostServices.close();
    this.inside.close();
    this.storeLeader.close();
    this.forwards.close();
    this.mappings.close();
    this.servicesPort.close();
    this.heldPort?.release();
    this.heldPort = undefined;
    this.closeClient();
  }

  /** Replaces the spec. Machines that are new in it are started by the next `launch`. */
  change(spec: ClusterSpec): void {
    this.state.spec = spec;
    for (const name of this.machines.keys()) if (!machinesOf(spec).some((machine) => machine.name === name)) this.machines.delete(name);
    for (const { name } of machinesOf(spec)) if (!this.machines.has(name)) this.machines.set(name, this.maker.make(name));
    this.save();
  }

  /** Removes a machine with everything that belongs to it. */
  async remove(name: string): Promise<void> {
    const machine = this.machines.get(name)!;
    await machine.power.kill();
    await this.ports.driver.remove(machine.facts.machine);
    await this.maker.erase(name);
    this.machines.delete(name);
    this.state.down = this.state.down.filter((other) => other !== name);
    this.state.spec = { ...this.spec, machines: this.spec.machines.filter((machine) => machine.name !== name) };
    this.save();
  }

  /** Chooses the API's port on the host. The port of the first `up` stays, unless another program has taken it meanwhile. */
  private async settlePort(): Promise<void> {
    if (this.relay.process || this.relay.adoptable() || this.heldPort) return;
    this.heldPort = await choosePort(this.spec.apiPort, this.ports.bindAddress);
    if (this.heldPort.port === this.spec.apiPort) return;
    this.spec.apiPort = this.heldPort.port;
    this.save();
  }
}
