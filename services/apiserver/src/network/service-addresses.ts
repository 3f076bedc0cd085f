import {
  type IPAddress,
  isConditionTrue,
  type KubeObject,
  type Service,
  type ServiceCIDR,
} from "@flotilla/api";
import {
  addressAt,
  type Clock,
  countAddresses,
  formatIp,
  getIpFamily,
  type IpFamily,
  type IpRange,
  parseCidr,
  parseIp,
  type Random,
  rangeIncludes,
  rfc3339,
  uuid,
} from "@flotilla/base";
import { cachedObjects } from "../storage/cached.ts";
import { encodeForStorage } from "../storage/entry.ts";
import type { AuxiliaryWrite, EtcdStore } from "../storage/etcd-store.ts";
import { resourcePrefix } from "../storage/keys.ts";
import { type AllocationRecords, claimIn, releaseIn } from "./allocation-records.ts";
import { Allocator, type Choice } from "./allocator.ts";

export const MANAGED_BY = "ipaddress.kubernetes.io/managed-by";
export const MANAGER = "ipallocator.k8s.io";
/**
 * The size of the largest CIDR without a static band. Larger CIDRs have a static band that is
 * allocated last, so that users can request addresses from it.
 */
const STATIC_BAND_THRESHOLD = 16;
/**
 * Only this many addresses at the start of a CIDR are allocated dynamically. An IPv6 /64 is too
 * large to enumerate.
 */
const MAX_DYNAMIC_ADDRESSES = 2 ** 32;

interface ServiceAddressesDeps {
  store: Pick<EtcdStore, "cache" | "read" | "waitUntilFresh">;
  clock: Clock;
  random: Random;
}

/**
 * Chooses the addresses of Services from all ready ServiceCIDRs. Each address has an IPAddress
 * object, which is created and deleted together with the Service (see allocation-records.ts).
 */
export class ServiceAddresses {
  private readonly deps: ServiceAddressesDeps;

  constructor(deps: ServiceAddressesDeps) {
    this.deps = deps;
  }

  /**
   * Returns the IPAddress that allocates a specific address to the owner; "outside" if no ready
   * ServiceCIDR contains it; or "taken" if it has another owner.
   */
  async claim(address: string, owner: string): Promise<AuxiliaryWrite | "taken" | "outside"> {
    const position = this.findPosition(address);
    return position
      ? claimIn(this.deps.store, this.records(position.range), position.offset, owner)
      : "outside";
  }

  /** Returns whether a Service could have this address, if no other has it. */
  isInRange(address: string): boolean {
    return this.findPosition(address) !== undefined;
  }

  /** Returns the network address of a CIDR, such as 10.96.0.0, which is never allocated. */
  networkAddress(family: IpFamily): string | undefined {
    const [range] = this.ranges(family);
    return range && addressAt(range, 0);
  }

  /** Chooses any free address of an IP family. Returns undefined if all its ranges are full. */
  async claimAny(
    owner: string,
    family: IpFamily,
    others: readonly AuxiliaryWrite[],
  ): Promise<Choice<string> | undefined> {
    for (const range of this.ranges(family)) {
      const choice = await this.allocatorFor(range).claimAny(owner, others);
      if (choice) return { chosen: addressAt(range, choice.chosen), claim: choice.claim };
    }
    return undefined;
  }

  /** Returns the change that releases an address, or undefined if the owner doesn't hold it. */
  release(address: string, owner: string): Promise<AuxiliaryWrite | undefined> {
    return releaseIn(
      this.deps.store,
      IP_ADDRESSES,
      resourcePrefix(IP_ADDRESSES.resource) + canonical(address),
      owner,
    );
  }

  /**
   * Returns the ready range that contains an address for Services, and the address's position in
   * it.
   */
  private findPosition(address: string): { range: IpRange; offset: bigint } | undefined {
    const ip = parseIp(address);
    const range = ip && this.ranges(getIpFamily(address)).find((each) => rangeIncludes(each, ip));
    if (!range) return undefined;
    const offset = ip.value - range.address;
    return offset === 0n || offset > getLastUsableOffset(range) ? undefined : { range, offset };
  }

  /** Returns the ready ranges of an IP family. */
  private ranges(family: IpFamily): IpRange[] {
    const ready = cachedObjects(this.deps.store, "servicecidrs").filter(isReady);
    return ready.flatMap(({ spec }) =>
      (spec?.cidrs ?? [])
        .filter((cidr) => getIpFamily(cidr) === family)
        .map((cidr) => parseCidr(cidr))
        .filter((range) => range !== undefined),
    );
  }

  private allocatorFor(range: IpRange): Allocator {
    const last = Math.min(Number(getLastUsableOffset(range)), MAX_DYNAMIC_ADDRESSES);
    const reserved =
      last < STATIC_BAND_THRESHOLD ? 0 : Math.min(Math.max(16, Math.floor((last + 2) / 16)), 256);
    return new Allocator(this.deps.store, this.deps.random, this.records(range), {
      first: 1,
      last,
      reserved,
    });
  }

  /**
   * Returns the allocation records of a range. Their numbers are offsets from the range's first
   * address.
   */
  private records(range: IpRange): AllocationRecords {
    return {
      ...IP_ADDRESSES,
      key: (offset) => resourcePrefix(IP_ADDRESSES.resource) + addressAt(range, offset),
      record: (offset, owner) => encodeForStorage(this.objectFor(addressAt(range, offset), owner)),
    };
  }

  private objectFor(address: string, owner: string): KubeObject {
    const [namespace, name] = owner.split("/");
    return {
      kind: "IPAddress",
      apiVersion: "networking.k8s.io/v1",
      metadata: {
        name: address,
        uid: uuid(this.deps.random),
        creationTimestamp: rfc3339(this.deps.clock.now()),
        labels: {
          "ipaddress.kubernetes.io/ip-family": getIpFamily(address),
          [MANAGED_BY]: MANAGER,
        },
      },
      spec: { parentRef: { resource: "services", namespace, name } },
    };
  }
}

/**
 * Returns the offset of the last usable address in a range. The last address of an IPv4 CIDR is the
 * broadcast address, so it isn't usable.
 */
const getLastUsableOffset = (range: IpRange): bigint =>
  countAddresses(range) - (range.bits === 32 ? 2n : 1n);

/** Returns the canonical form of an address, which is the name of its IPAddress. */
const canonical = (address: string): string => {
  const ip = parseIp(address);
  return ip ? formatIp(ip) : address;
};

/** Returns the names of the IPAddresses that belong to a Service. */
export function listIpAddressNames(service: KubeObject): string[] {
  const { clusterIP, clusterIPs = clusterIP ? [clusterIP] : [] } = (service as Service).spec ?? {};
  return clusterIPs.filter((address) => address !== "None" && address !== "").map(canonical);
}

/**
 * Returns "namespace/name" of the Service that owns the address, or undefined if the owner isn't a
 * Service.
 */
export function getService(object: KubeObject): string | undefined {
  const { group, resource, namespace, name } = (object as IPAddress).spec?.parentRef ?? {};
  return !group && resource === "services" ? `${namespace}/${name}` : undefined;
}

const IP_ADDRESSES = { resource: "ipaddresses", findOwner: getService };

/**
 * Returns whether addresses may be allocated from a ServiceCIDR. A ServiceCIDR without a Ready
 * condition counts as ready, since the controller that writes the condition may not run yet.
 */
function isReady({ metadata, status }: ServiceCIDR): boolean {
  const hasReadyCondition = status?.conditions?.some(({ type }) => type === "Ready");
  return (
    metadata.deletionTimestamp === undefined &&
    (!hasReadyCondition || isConditionTrue(status?.conditions, "Ready"))
  );
}
