import { mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import {
  type Container,
  type ContainerStatus,
  quantityValue,
  type ResourceList,
} from "@flotilla/api";
import { type Clock, type Logger, Mutex } from "@flotilla/base";
import { bind, type RunningServer, startServer } from "@flotilla/rpc";
import {
  type Device,
  type RegisterRequest,
  RegistrationService,
  type TopologyInfo,
} from "@flotilla/rpc/device-plugin";
import type { ContainerDevices } from "@flotilla/rpc/pod-resources";
import { Checkpoint } from "../checkpoint.ts";
import {
  claimedResources,
  initContainers,
  isSidecar,
  mainContainers,
  type Pod,
} from "../pods/pod.ts";
import { isExtendedResource } from "../pods/quantity.ts";
import { type Allocation, Allocations } from "./allocations.ts";
import { DevicePlugin } from "./plugin.ts";

const VERSION = "v1beta1";
const HEALTHY = "Healthy";
const CHECKPOINT = "kubelet_internal_checkpoint";
/**
 * How long the devices of a stopped plugin still count toward capacity. They are unhealthy during
 * this time.
 */
const ENDPOINT_STOP_GRACE_MS = 300_000;

interface Resource {
  plugin?: DevicePlugin;
  healthy: Set<string>;
  unhealthy: Set<string>;
  /** The NUMA topology of each device, if the plugin reports it. */
  topology?: ReadonlyMap<string, TopologyInfo | undefined>;
  /** When the plugin disconnected (monotonic). */
  disconnectedMs?: number;
}

/** The public methods of the device manager. */
export type Devices = Pick<DeviceManager, keyof DeviceManager>;

/**
 * Manages the devices of this node. Plugins register through `<directory>/kubelet.sock` and list
 * their devices, which are then given to pods. Invariants:
 * 1. A device belongs to one container at a time. As an exception, init containers share theirs
 *    with later containers of the same pod.
 * 2. An allocation is saved before its container is created.
 */
export class DeviceManager {
  private readonly deps: { clock: Clock; log: Logger; changed(): void };
  private readonly dir: string;
  private readonly resources = new Map<string, Resource>();
  private readonly allocations: Allocations;
  private server: Promise<RunningServer> | undefined;
  private readonly mutex = new Mutex();

  constructor(deps: DeviceManager["deps"], dir: string) {
    this.deps = deps;
    this.dir = dir;
    this.allocations = new Allocations(new Checkpoint(join(dir, CHECKPOINT)));
    const stoppedMs = deps.clock.monotonic();
    for (const name of this.allocations.resources) {
      this.resources.set(name, {
        healthy: new Set(),
        unhealthy: new Set(),
        disconnectedMs: stoppedMs,
      });
    }
  }

  /**
   * Starts the server for registrations. It first removes the sockets of the plugins, because
   * plugins watch the directory and register again if their socket disappears.
   */
  async start(): Promise<void> {
    mkdirSync(this.dir, { recursive: true, mode: 0o750 });
    // Everything else in there belongs to the plugins.
    const sockets = readdirSync(this.dir, { withFileTypes: true }).filter((entry) =>
      entry.isSocket(),
    );
    for (const { name } of sockets) rmSync(join(this.dir, name), { force: true });
    const register = (request: RegisterRequest) => {
      this.register(request);
      return {};
    };
    const services = [bind(RegistrationService, { register })];
    this.server = startServer({ address: `unix://${join(this.dir, "kubelet.sock")}`, services });
    await this.server;
  }

  async stop(): Promise<void> {
    // The kubelet may be stopped before the server has started. `start` reports why it couldn't.
    await (await this.server?.catch(() => undefined))?.stop();
    for (const { plugin } of this.resources.values()) plugin?.close();
  }

  private register({ version, endpoint, resourceName, options }: RegisterRequest): void {
    if (version !== VERSION) {
      throw new Error(
        `requested API version ${JSON.stringify(version)} is not supported by kubelet. Supported version is "${VERSION}"`,
      );
    }
    if (!isExtendedResource(resourceName)) {
      throw new Error(`the ResourceName ${JSON.stringify(resourceName)} is invalid`);
    }

    const resource: Resource = this.resources.get(resourceName) ?? {
      healthy: new Set(),
      unhealthy: new Set(),
    };
    resource.plugin?.close();
    const plugin = new DevicePlugin(this.deps.clock, join(this.dir, endpoint), options);
    Object.assign(resource, { plugin, disconnectedMs: undefined });
    this.resources.set(resourceName, resource);

    this.allocations.resources.add(resourceName);
    this.allocations.save();
    this.deps.log.info("device plugin registered", { resource: resourceName, endpoint });

    const listed = (devices: Device[]) => {
      if (resource.plugin !== plugin) return;
      resource.healthy = new Set(devices.filter((d) => d.health === HEALTHY).map((d) => d.ID));
      resource.unhealthy = new Set(devices.filter((d) => d.health !== HEALTHY).map((d) => d.ID));
      resource.topology = new Map(devices.map((d) => [d.ID, d.topology]));
      this.deps.changed();
    };

    void plugin.watch(listed).then(() => {
      plugin.close();
      if (resource.plugin !== plugin) return; // a new plugin has replaced this one

      this.deps.log.warn("device plugin disconnected", { resource: resourceName });
      const unhealthy = new Set([...resource.unhealthy, ...resource.healthy]);
      Object.assign(resource, {
        plugin: undefined,
        healthy: new Set(),
        unhealthy,
        disconnectedMs: this.deps.clock.monotonic(),
      });
      this.deps.changed();
    });
  }

  /**
   * Returns the devices for the node's status. The capacity becomes "0" if the plugin doesn't
   * reconnect in time.
   */
  report(): { capacity: ResourceList; allocatable: ResourceList } {
    const capacity: ResourceList = {};
    const allocatable: ResourceList = {};
    for (const [name, { healthy, unhealthy, disconnectedMs: stoppedMs }] of this.resources) {
      const absent =
        stoppedMs !== undefined && this.deps.clock.monotonic() - stoppedMs > ENDPOINT_STOP_GRACE_MS;
      capacity[name] = absent ? "0" : String(healthy.size + unhealthy.size);
      allocatable[name] = String(healthy.size);
    }
    return { capacity, allocatable };
  }

  /** Returns the devices that pods can get, whether they are in use or not. */
  available(): ContainerDevices[] {
    return [...this.resources].flatMap(([name, { healthy }]) =>
      [...healthy].map((id) => this.describe(name, id)),
    );
  }

  assigned(pod: Pod, container: string): ContainerDevices[] {
    return this.allocations
      .of(pod.metadata.uid, container)
      .flatMap(({ resource, ids }) => ids.map((id) => this.describe(resource, id)));
  }

  private describe(resourceName: string, id: string): ContainerDevices {
    return {
      resourceName,
      deviceIds: [id],
      topology: this.resources.get(resourceName)?.topology?.get(id),
    };
  }

  /**
   * Returns the health of a container's devices (KEP-4680). It is "Unknown" while their plugin
   * isn't connected.
   */
  health(pod: Pod, container: string): ContainerStatus["allocatedResourcesStatus"] {
    return this.allocations.of(pod.metadata.uid, container).map(({ resource, ids }) => {
      const { plugin, healthy, unhealthy } = this.resources.get(resource) ?? {};
      const of = (id: string) =>
        !plugin
          ? "Unknown"
          : healthy?.has(id)
            ? HEALTHY
            : unhealthy?.has(id)
              ? "Unhealthy"
              : "Unknown";
      return {
        name: resource,
        resources: ids.map((resourceID) => ({ resourceID, health: of(resourceID) })),
      };
    });
  }

  /**
   * Allocates all devices that a pod's containers request.
   * @throws Error if there are too few
   * @param active UIDs of the pods that keep their devices; the devices of all other pods are freed
   */
  allocate(pod: Pod, active: ReadonlySet<string> | undefined): Promise<void> {
    const run = async () => {
      if (active) this.allocations.retain(new Set([...active, pod.metadata.uid]));
      const reusable = new Map<string, Set<string>>();
      for (const container of [...initContainers(pod), ...mainContainers(pod)]) {
        const isReusable = initContainers(pod).includes(container) && !isSidecar(container);
        for (const [resource, count] of this.requestedDevices(pod, container)) {
          const free = reusable.get(resource) ?? new Set();
          const ids = await this.allocateDevices(pod, container, resource, count, free);
          for (const id of ids) isReusable ? free.add(id) : free.delete(id);
          reusable.set(resource, free);
        }
      }
    };
    return this.mutex.runExclusive(run);
  }

  private requestedDevices(pod: Pod, container: Container): [string, number][] {
    const claimed = claimedResources(pod);
    return Object.entries(container.resources?.limits ?? {})
      .filter(([name]) => this.allocations.knows(name) && !claimed.has(name))
      .map(([name, amount]) => [name, quantityValue(amount)] as [string, number])
      .filter(([, count]) => count > 0);
  }

  private async allocateDevices(
    pod: Pod,
    container: Container,
    resource: string,
    count: number,
    reusable: Set<string>,
  ): Promise<string[]> {
    const uid = pod.metadata.uid;
    const known = this.allocations.of(uid, container.name).find((a) => a.resource === resource);
    if (known) return known.ids;

    const { plugin, healthy = new Set<string>() } = this.resources.get(resource) ?? {};
    if (!plugin) {
      throw new Error(`no healthy devices present; cannot allocate unhealthy devices ${resource}`);
    }

    const first = [...reusable].slice(0, count);
    const used = this.allocations.used(resource);
    const available = [...healthy].filter((id) => !used.has(id)).sort();
    const needed = count - first.length;
    if (available.length < needed) {
      throw new Error(
        `requested number of devices unavailable for ${resource}. Requested: ${needed}, Available: ${available.length}`,
      );
    }

    const preferred =
      needed === 0
        ? []
        : (await plugin.prefer([...first, ...available], first, count)).filter((id) =>
            available.includes(id),
          );
    const ids = [...first, ...new Set([...preferred, ...available])].slice(0, count);

    this.allocations.add({
      uid,
      container: container.name,
      resource,
      ids,
      response: await plugin.allocate(ids),
    });
    return ids;
  }

  /**
   * Returns what a new container needs for its devices, such as mounts and variables.
   * @throws Error if a plugin can't prepare them
   */
  async prepare(pod: Pod, container: Container): Promise<Allocation["response"][]> {
    const requested = this.requestedDevices(pod, container);
    const missing = requested.some(
      ([name]) =>
        !this.allocations.of(pod.metadata.uid, container.name).some((a) => a.resource === name),
    );
    if (missing) await this.allocate(pod, undefined);
    const allocated = this.allocations.of(pod.metadata.uid, container.name);
    for (const { resource, ids } of allocated) {
      await this.resources.get(resource)?.plugin?.preStart(ids);
    }
    return allocated.map((a) => a.response);
  }
}
