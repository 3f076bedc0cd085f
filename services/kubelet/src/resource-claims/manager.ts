import { join } from "node:path";
import {
  type Container,
  type ContainerStatus,
  type ResourceClaim,
  ResourceClaims,
  ResourceSlices,
  type Stored,
} from "@flotilla/api";
import { type Clock, type Logger, Mutex, type Timer } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { Claim, Device } from "@flotilla/rpc/dra";
import { Checkpoint } from "../checkpoint.ts";
import { formatError } from "../errors.ts";
import { describePod, type Pod } from "../pods/pod.ts";
import { ClaimDriver } from "./driver.ts";
import { DeviceHealth } from "./health.ts";

const CHECKPOINT = "dra_manager_state";
/** How long after a driver deregisters its ResourceSlices are wiped, as upstream. */
const WIPING_DELAY_MS = 30_000;
/**
 * Stands for the claim that the scheduler has created for the pod's extended resources. Other
 * claims can't have this name.
 */
const EXTENDED = "";

/** A claim whose devices were prepared on this node, or are being prepared. */
interface ClaimInfo extends Claim {
  /** The devices by the name of their driver. Undefined until the driver has prepared them. */
  devices: Record<string, Device[] | undefined>;
  /** The UIDs of the pods that use the claim. */
  pods: string[];
}

/**
 * Prepares and unprepares pods' ResourceClaims through DRA drivers (KEP-4381). Invariants:
 * 1. A claim is checkpointed before its drivers are called, so that it can still be unprepared
 *    after a kubelet crash.
 * 2. A claim is unprepared only after the last pod that uses it has stopped.
 */
export class DraManager {
  /**
   * The manager's dependencies. `changed` is called with a pod's UID when the health of its devices
   * has changed.
   */
  private readonly deps: {
    client: ApiClient;
    clock: Clock;
    log: Logger;
    changed(pod: string): void;
  };
  private readonly nodeName: string;
  /** The pending ResourceSlice wipes, by the name of the deregistered driver. */
  private readonly pendingWipes = new Map<string, Timer>();
  private readonly deviceHealth: DeviceHealth;
  private readonly file: Checkpoint<ClaimInfo[]>;
  private readonly claims: Map<string, ClaimInfo>;
  private readonly drivers = new Map<string, ClaimDriver>();
  /** Calls are serialized, since several pods may share a claim. */
  private readonly mutex = new Mutex();

  constructor(deps: DraManager["deps"], root: string, nodeName: string) {
    this.deps = deps;
    this.nodeName = nodeName;
    this.deviceHealth = new DeviceHealth(deps.clock);
    this.file = new Checkpoint(join(root, CHECKPOINT));
    // As upstream, the kubelet doesn't start without knowing which claims are prepared.
    this.claims = new Map((this.file.load("fail") ?? []).map((claim) => [claim.uid, claim]));
  }

  async onRegistered(name: string, socket: string, versions: readonly string[]): Promise<void> {
    const driver = new ClaimDriver(this.deps.clock, name, socket, versions);
    this.pendingWipes.get(name)?.cancel();
    this.pendingWipes.delete(name);
    this.drivers.get(name)?.close();
    this.drivers.set(name, driver);
    void driver.watchHealth((devices) => {
      if (devices === undefined) return this.deviceHealth.forget(name);
      if (!this.deviceHealth.update(name, devices)) return;
      const users = [...this.claims.values()]
        .filter((claim) => name in claim.devices)
        .flatMap(({ pods }) => pods);
      for (const uid of new Set(users)) this.deps.changed(uid);
    });
  }

  async onDeregistered(name: string): Promise<void> {
    this.drivers.get(name)?.close();
    this.drivers.delete(name);
    this.deviceHealth.forget(name);
    this.scheduleWipe(name);
  }

  private scheduleWipe(driver: string): void {
    this.pendingWipes.get(driver)?.cancel();
    this.pendingWipes.set(
      driver,
      this.deps.clock.setTimeout(() => void this.wipeResourceSlices(driver), WIPING_DELAY_MS),
    );
  }

  /**
   * Removes the devices of a driver that hasn't reconnected, so that no pod waits for them here.
   */
  private async wipeResourceSlices(driver: string): Promise<void> {
    this.pendingWipes.delete(driver);
    const fieldSelector = `spec.nodeName=${this.nodeName},spec.driver=${driver}`;
    try {
      await this.deps.client.deleteCollection(ResourceSlices, { fieldSelector });
    } catch (error) {
      this.deps.log.warn("could not wipe the ResourceSlices of a deregistered driver", {
        driver,
        why: formatError(error),
      });
      if (!this.drivers.has(driver)) this.scheduleWipe(driver);
    }
  }

  close(): void {
    for (const timer of this.pendingWipes.values()) timer.cancel();
    for (const driver of this.drivers.values()) driver.close();
  }

  /**
   * Resolves when all claims of the pod are prepared.
   * @throws Error if one can't be prepared
   */
  async prepare(pod: Pod): Promise<void> {
    if (claimNames(pod).size > 0) await this.mutex.runExclusive(() => this.prepareAll(pod));
  }

  /** Returns the names under which the container runtime finds this container's devices. */
  async listDevices(pod: Pod, container: Container): Promise<string[]> {
    if (claimNames(pod).size === 0) return [];
    const claims = await this.mutex.runExclusive(() => this.prepareAll(pod));
    const devices = listClaimUses(pod, container).flatMap(({ name, gets }) =>
      Object.values(claims.get(name)?.devices ?? {}).flatMap((list) => (list ?? []).filter(gets)),
    );
    return [...new Set(devices.flatMap((device) => device.cdiDeviceIds))];
  }

  /** Returns the prepared devices of a container for each of its claims. */
  assigned(
    pod: Pod,
    container: Container,
  ): { claim: Claim; devices: (Device & { driver: string })[] }[] {
    const names = claimNames(pod);
    const assigned = [];
    for (const { name, gets } of listClaimUses(pod, container)) {
      const claim = this.known(pod, names.get(name));
      if (!claim) continue;
      const matching = ([driver, devices = []]: [string, Device[] | undefined]) =>
        devices.filter(gets).map((device) => ({ ...device, driver }));
      assigned.push({ claim, devices: Object.entries(claim.devices).flatMap(matching) });
    }
    return assigned;
  }

  /** Returns the health of a container's devices for each of its claims, by their CDI names. */
  health(pod: Pod, container: Container): NonNullable<ContainerStatus["allocatedResourcesStatus"]> {
    const names = claimNames(pod);
    const statuses = [];
    for (const { name, request } of container.resources?.claims ?? []) {
      const devices = Object.entries(this.known(pod, names.get(name))?.devices ?? {}).flatMap(
        ([driver, list = []]) =>
          list
            .filter((device) => belongsTo(device, request))
            .map(({ cdiDeviceIds, poolName, deviceName }) => ({
              resourceID: cdiDeviceIds[0] ?? `${driver}/${poolName}/${deviceName}`,
              ...this.deviceHealth.of(driver, poolName, deviceName),
            })),
      );
      const resources = [...new Map(devices.map((device) => [device.resourceID, device])).values()];
      if (resources.length > 0) {
        statuses.push({ name: request ? `claim:${name}/${request}` : `claim:${name}`, resources });
      }
    }
    return statuses;
  }

  /**
   * Unprepares the claims of a pod whose containers have stopped.
   * @throws Error if a driver can't do that yet
   */
  release(pod: string): Promise<void> {
    return this.mutex.runExclusive(async () => {
      const matching = [...this.claims.values()].filter(({ pods }) => pods.includes(pod));
      for (const claim of matching.filter(({ pods }) => pods.length > 1)) {
        claim.pods = claim.pods.filter((uid) => uid !== pod);
      }
      const last = matching.filter(({ pods }) => pods.includes(pod));
      for (const [name, claims] of byDriver(last)) {
        const replies = await this.driver(name).unprepare(claims.map(pickClaimIdentity));
        for (const claim of claims) check("NodeUnprepareResources", claim, replies[claim.uid]);
      }
      for (const { uid } of last) this.claims.delete(uid);
      if (matching.length > 0) this.save();
    });
  }

  /** Resolves to the pod's claims by the names that its containers use. */
  private async prepareAll(pod: Pod): Promise<Map<string, ClaimInfo>> {
    const found = new Map<string, ClaimInfo>();
    for (const [name, claim] of claimNames(pod)) found.set(name, await this.find(pod, claim));
    const missing = [...found.values()].filter(({ devices }) =>
      Object.values(devices).includes(undefined),
    );
    if (missing.length === 0) return found;
    for (const [name, claims] of byDriver(missing)) {
      const replies = await this.driver(name).prepare(claims.map(pickClaimIdentity));
      for (const claim of claims) {
        claim.devices[name] = check("NodePrepareResources", claim, replies[claim.uid]).devices;
      }
    }
    this.save();
    return found;
  }

  private async find(pod: Pod, name: string): Promise<ClaimInfo> {
    const namespace = pod.metadata.namespace;
    const uid = pod.metadata.uid;
    const known = this.known(pod, name);
    if (known) return known;

    const claim = await this.deps.client.get(ResourceClaims, name, { namespace });
    if (!claim.status?.reservedFor?.some((user) => user.uid === uid)) {
      throw new Error(
        `pod ${describePod(pod)} is not allowed to use ResourceClaim ${name}(${claim.metadata.uid})`,
      );
    }

    // Both claims may have the same devices, which the old one's pod still uses.
    const old = [...this.claims.values()].find(
      (one) => one.namespace === namespace && one.name === name && one.uid !== claim.metadata.uid,
    );
    if (old) {
      throw new Error(
        `old ResourceClaim with same name ${name} and different UID ${old.uid} still exists (previous pod force-deleted?!)`,
      );
    }

    const prepared = this.claims.get(claim.metadata.uid) ?? newClaim(claim);
    // A claim is only recorded once all its drivers are registered. Otherwise the pod couldn't be
    // deleted without them.
    for (const [driver, devices] of Object.entries(prepared.devices)) {
      if (!devices) this.driver(driver);
    }

    prepared.pods.push(uid);
    this.claims.set(prepared.uid, prepared);
    this.save();
    return prepared;
  }

  /** Returns a claim that the pod already uses here. */
  private known(pod: Pod, name: string | undefined): ClaimInfo | undefined {
    const { namespace, uid } = pod.metadata;
    return [...this.claims.values()].find(
      (claim) => claim.name === name && claim.namespace === namespace && claim.pods.includes(uid),
    );
  }

  private driver(name: string): ClaimDriver {
    const driver = this.drivers.get(name);
    if (!driver) throw new Error(`DRA driver ${name} is not registered`);
    return driver;
  }

  private save(): void {
    this.file.save([...this.claims.values()]);
  }
}

/**
 * Returns the pod's claims by the names that its containers use. Claims that don't exist yet are
 * omitted.
 */
function claimNames({ spec, status }: Pod): Map<string, string> {
  const generated = new Map(
    status?.resourceClaimStatuses?.map(({ name, resourceClaimName }) => [name, resourceClaimName]),
  );
  const entries = (spec.resourceClaims ?? []).map(({ name, resourceClaimName }) => [
    name,
    resourceClaimName ?? generated.get(name),
  ]);
  const extended = [EXTENDED, status?.extendedResourceClaimStatus?.resourceClaimName];
  return new Map(
    [...entries, extended].filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
}

/** Returns the names of a container's claims, and which of their devices it gets. */
function listClaimUses(
  pod: Pod,
  container: Container,
): { name: string; gets(device: Device): boolean }[] {
  const use = (name: string, requests: (string | undefined)[]) => ({
    name,
    gets: (device: Device) => requests.some((request) => belongsTo(device, request)),
  });
  const mappings = pod.status?.extendedResourceClaimStatus?.requestMappings ?? [];
  const extended = mappings
    .filter(({ containerName }) => containerName === container.name)
    .map(({ requestName }) => requestName);
  const named = (container.resources?.claims ?? []).map(({ name, request }) =>
    use(name, [request]),
  );
  return extended.length > 0 ? [...named, use(EXTENDED, extended)] : named;
}

const pickClaimIdentity = ({ namespace, uid, name }: Claim): Claim => ({ namespace, uid, name });

function newClaim({ metadata, status }: Stored<ResourceClaim>): ClaimInfo {
  const drivers = new Set((status?.allocation?.devices?.results ?? []).map(({ driver }) => driver));
  const devices = Object.fromEntries([...drivers].map((driver) => [driver, undefined]));
  return {
    namespace: metadata.namespace,
    name: metadata.name,
    uid: metadata.uid,
    devices,
    pods: [],
  };
}

function byDriver(claims: readonly ClaimInfo[]): Map<string, ClaimInfo[]> {
  const names = new Set(claims.flatMap(({ devices }) => Object.keys(devices)));
  return new Map([...names].map((name) => [name, claims.filter(({ devices }) => name in devices)]));
}

/**
 * Returns whether a device was allocated for a request. A request with alternatives also has the
 * devices of "request/alternative".
 */
function belongsTo({ requestNames }: Device, request: string | undefined): boolean {
  if (!request || requestNames.length === 0) return true;
  return requestNames.some((name) => name === request || name.startsWith(`${request}/`));
}

function check<T extends { error: string }>(
  call: string,
  { name }: Claim,
  reply: T | undefined,
): T {
  if (!reply) throw new Error(`${call} skipped ResourceClaim ${name}`);
  if (reply.error) throw new Error(`${call} failed for ResourceClaim ${name}: ${reply.error}`);
  return reply;
}
