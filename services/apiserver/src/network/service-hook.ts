import {
  type ApiError,
  apiError,
  checkClusterIps,
  errorWithoutReason,
  FieldErrors,
  invalidError,
  type KubeObject,
  needsHealthCheck,
  needsNodePorts,
  type Service,
} from "@flotilla/api";
import type { IpFamily } from "@flotilla/base";
import type { AuxiliaryWrite } from "../storage/etcd-store.ts";
import type { StoreHook } from "../storage/hooks.ts";
import type { Allocator } from "./allocator.ts";
import { dryRunReservations } from "./dry-run.ts";
import { type ClusterFamilies, initIpFamilies, sameFamilies } from "./ip-families.ts";
import { listIpAddressNames, type ServiceAddresses } from "./service-addresses.ts";

export interface ServiceNetwork {
  families: ClusterFamilies;
  addresses: ServiceAddresses;
  ports: Allocator;
}

/**
 * The functions with which a Service gets its addresses and ports. Dry runs have some that reserve
 * nothing.
 */
export interface Reservations {
  families: ClusterFamilies;
  addresses: Pick<ServiceAddresses, "claim" | "claimAny">;
  ports: Pick<Allocator, "range" | "includes" | "claim" | "claimAny">;
}

/**
 * Chooses the cluster IPs and node ports of Services. The records that reserve them are written and
 * deleted together with the Service. The owner of each is the Service's "namespace/name".
 */
export function serviceHook(network: ServiceNetwork): StoreHook {
  /**
   * Allocates without reserving anything. `checksPortRange` enforces the node port range, which dry
   * runs skip.
   */
  const simulate =
    ({ checksPortRange }: { checksPortRange: boolean }) =>
    (object: KubeObject, old: KubeObject | undefined) => {
      const free = dryRunReservations(network);
      const includes = (port: number) => !checksPortRange || network.ports.includes(port);
      return allocate(
        { ...free, ports: { ...free.ports, includes } },
        object as Service,
        old as Service | undefined,
        [],
      );
    };

  return {
    async beforeWrite(object, old) {
      const claims: AuxiliaryWrite[] = [];
      await allocate(network, object as Service, old as Service | undefined, claims);
      return old
        ? [
            ...claims,
            ...(await release(
              network,
              getOwnerKey(object),
              listAllocations(old),
              listAllocations(object),
            )),
          ]
        : claims;
    },
    beforeDryRun: simulate({ checksPortRange: false }),
    checkWrite: simulate({ checksPortRange: true }),
    beforeRemove: (object) =>
      release(network, getOwnerKey(object), listAllocations(object), { addresses: [], ports: [] }),
  };
}

const getOwnerKey = ({ metadata }: KubeObject): string => `${metadata.namespace}/${metadata.name}`;

/** Returns the Service's name. It has one, since validation runs before allocation. */
const getServiceName = ({ metadata }: Service): string => metadata.name!;
const hasAddress = (type: string | undefined): boolean => type !== "ExternalName";
const hasPorts = (type: string | undefined): boolean =>
  type === "NodePort" || type === "LoadBalancer";

async function allocate(
  network: Reservations,
  service: Service,
  old: Service | undefined,
  claims: AuxiliaryWrite[],
): Promise<void> {
  const { spec } = service;
  if (!spec) return;
  if (hasAddress(spec.type)) {
    if (spec.clusterIP) spec.clusterIPs ??= [spec.clusterIP];
    checkClusterIps(service, old);
    const errors = new FieldErrors();
    initIpFamilies(spec, old?.spec, network.families, errors);
    if (!errors.empty && !(old?.spec && sameFamilies(spec, old.spec))) {
      throw invalidError("", "Service", getServiceName(service), errors);
    }
    if (spec.clusterIP !== "None") await allocateAddresses(network, service, old, claims);
  }
  if (hasPorts(spec.type)) await allocatePorts(network, service, old, claims);
  const port = spec.healthCheckNodePort;
  if (!needsHealthCheck(spec) || (port && old?.spec && needsHealthCheck(old.spec))) return;
  const reject = (why: string) =>
    internalError(`failed to allocate requested HealthCheck NodePort ${port}: ${why}`);
  spec.healthCheckNodePort = await allocatePort(
    network,
    getOwnerKey(service as KubeObject),
    port,
    claims,
    reject,
  );
}

const internalError = (why: string) => apiError("InternalError", `Internal error occurred: ${why}`);

/** Claims an address for each IP family of the Service, unless the Service has it already. */
async function allocateAddresses(
  network: Reservations,
  service: Service,
  old: Service | undefined,
  claims: AuxiliaryWrite[],
): Promise<void> {
  const spec = service.spec;
  const allocated = hasAddress(old?.spec?.type) ? (old?.spec?.clusterIPs ?? []) : [];
  const addresses: string[] = [];
  for (const [index, family] of spec.ipFamilies!.entries()) {
    const requested = spec.clusterIPs?.[index] || undefined;
    // An address can't be replaced by another one. That is left to validation, since nothing is
    // allocated.
    const has =
      requested !== undefined && (allocated.includes(requested) || allocated[index] !== undefined);
    addresses.push(
      has
        ? requested
        : await allocateAddress(network, service, family as IpFamily, requested, claims),
    );
  }
  spec.clusterIPs = addresses;
  spec.clusterIP = addresses[0];
}

/**
 * Claims the address that the client requests, or any free one.
 * @throws ApiError Invalid if the address isn't available
 */
async function allocateAddress(
  { addresses }: Reservations,
  service: Service,
  family: IpFamily,
  requested: string | undefined,
  claims: AuxiliaryWrite[],
): Promise<string> {
  const owner = getOwnerKey(service as KubeObject);
  if (requested === undefined) {
    const choice = await addresses.claimAny(owner, family, claims);
    if (!choice) throw rangeFull("serviceIP");
    claims.push(choice.claim);
    return choice.chosen;
  }
  const reject = (why: string) => {
    const errors = new FieldErrors();
    errors.invalid(
      "spec.clusterIPs",
      service.spec.clusterIPs,
      `failed to allocate IP ${requested}: ${why}`,
    );
    return invalidError("", "Service", getServiceName(service), errors);
  };
  const claim = await addresses.claim(requested, owner);
  if (claim === "outside") throw reject("the provided network does not match the current range");
  if (claim === "taken" || isClaimed(claims, claim)) {
    throw reject("provided IP is already allocated");
  }
  claims.push(claim);
  return requested;
}

/** Returns whether the Service gets the same address or port in this write already. */
const isClaimed = (claims: readonly AuxiliaryWrite[], { key }: AuxiliaryWrite): boolean =>
  claims.some((other) => other.key === key);

const rangeFull = (what: string) => internalError(`failed to allocate a ${what}: range is full`);

/**
 * Claims the port that the client requests, or any free one.
 * @throws what `reject` returns if the port isn't available
 */
async function allocatePort(
  { ports }: Reservations,
  owner: string,
  requested: number | undefined,
  claims: AuxiliaryWrite[],
  reject: (why: string) => ApiError,
): Promise<number> {
  if (!requested) {
    const choice = await ports.claimAny(owner, claims);
    if (!choice) throw rangeFull("nodePort");
    claims.push(choice.claim);
    return choice.chosen;
  }
  if (!ports.includes(requested)) {
    throw reject(
      `provided port is not in the valid range. The range of valid ports is ${ports.range}`,
    );
  }
  const claim = await ports.claim(requested, owner);
  if (claim === "taken" || isClaimed(claims, claim)) {
    throw reject("provided port is already allocated");
  }
  claims.push(claim);
  return requested;
}

async function allocatePorts(
  network: Reservations,
  service: Service,
  old: Service | undefined,
  claims: AuxiliaryWrite[],
): Promise<void> {
  const allocated = new Set(
    hasPorts(old?.spec?.type) ? old?.spec?.ports?.map(({ nodePort }) => nodePort) : [],
  );

  const ports = service.spec.ports ?? [];
  const seen = new Set<string>();
  const firstNodePorts = new Map(
    ports
      .filter(({ nodePort }) => nodePort)
      .reverse()
      .map(({ port, nodePort }) => [port, nodePort]),
  );

  for (const [index, port] of ports.entries()) {
    // A new Service has the same node port for all protocols of a port, such as TCP and UDP of a
    // DNS server.
    const same = old ? undefined : firstNodePorts.get(port.port);
    if (!port.nodePort && same && needsNodePorts(service.spec)) port.nodePort = same;

    const key = `${port.protocol} ${port.nodePort}`;
    if (old && port.nodePort && seen.has(key)) {
      throw errorWithoutReason(`duplicate nodePort: {${key}}`);
    }
    seen.add(key);
    if (port.nodePort ? allocated.has(port.nodePort) : !needsNodePorts(service.spec)) continue;

    const reject = (why: string) => {
      const errors = new FieldErrors();
      errors.invalid(`spec.ports[${index}].nodePort`, port.nodePort, why);
      return invalidError("", "Service", getServiceName(service), errors);
    };

    port.nodePort = await allocatePort(
      network,
      getOwnerKey(service as KubeObject),
      port.nodePort,
      claims,
      reject,
    );
    allocated.add(port.nodePort);
    if (!firstNodePorts.has(port.port)) firstNodePorts.set(port.port, port.nodePort);
  }
}

interface Allocations {
  addresses: string[];
  ports: number[];
}

const listAllocations = (service: KubeObject): Allocations => ({
  addresses: listIpAddressNames(service),
  ports: getNodePorts(service),
});

/** Returns the node ports of a Service, including the one for health checks. */
export function getNodePorts(service: KubeObject): number[] {
  const { spec } = service as Service;
  const ports = [...(spec?.ports ?? []).map(({ nodePort }) => nodePort), spec?.healthCheckNodePort];
  return [...new Set(ports.filter((port): port is number => port !== undefined && port !== 0))];
}

/** Returns the changes that release the allocations a Service no longer has. */
async function release(
  { addresses, ports }: ServiceNetwork,
  owner: string,
  before: Allocations,
  after: Allocations,
): Promise<AuxiliaryWrite[]> {
  const changes = await Promise.all([
    ...before.addresses
      .filter((address) => !after.addresses.includes(address))
      .map((address) => addresses.release(address, owner)),
    ...before.ports
      .filter((port) => !after.ports.includes(port))
      .map((port) => ports.release(port, owner)),
  ]);
  return changes.filter((change) => change !== undefined);
}
