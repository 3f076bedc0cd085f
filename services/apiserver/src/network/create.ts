import type { IpRange } from "@flotilla/base";
import type { BaseDeps } from "@flotilla/process";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { numberRecords } from "./allocation-records.ts";
import { Allocator } from "./allocator.ts";
import { getFamilies } from "./ip-families.ts";
import { ServiceAddresses } from "./service-addresses.ts";
import type { ServiceNetwork } from "./service-hook.ts";

export interface ServiceNetworkConfig {
  /** The service CIDRs: one, or one per IP family. */
  serviceCidrs: readonly IpRange[];
  nodePorts: { first: number; last: number };
}

/**
 * Maximum size of the static band: the lowest node ports, which are allocated last so that users
 * can request them explicitly.
 */
const MAX_RESERVED_PORTS = 86;

export function createServiceNetwork(
  { clock, random }: BaseDeps,
  { serviceCidrs, nodePorts }: ServiceNetworkConfig,
  store: EtcdStore,
): ServiceNetwork {
  const reserved = Math.min(
    MAX_RESERVED_PORTS,
    Math.floor((nodePorts.last - nodePorts.first) / 32),
  );
  return {
    families: getFamilies(serviceCidrs),
    addresses: new ServiceAddresses({ store, clock, random }),
    ports: new Allocator(store, random, numberRecords("node-ports"), { ...nodePorts, reserved }),
  };
}
