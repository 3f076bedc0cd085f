import {
  type AddressRange,
  firstFreeAddress,
  formatIp,
  getIpFamily,
  inAddressRange,
  joinHostPort,
} from "@flotilla/base";
import {
  CloudError,
  type Instance,
  type LoadBalancer,
  type LoadBalancerSpec,
} from "@flotilla/cloud-api";
import type { LoadBalancerRule } from "@flotilla/forwarding";
import type { Instances } from "./instances.ts";
import type { RecordStore } from "./records.ts";

export interface LoadBalancerConfig {
  /** The address pool: one range, or one per IP family. */
  pool: readonly AddressRange[];
  /**
   * CIDRs of the clients whose source IP can be preserved. Cluster nodes are excluded, since they
   * would reply to each other directly, bypassing the load balancer.
   */
  visibleClients: readonly string[];
}

interface Deps {
  instances: Pick<Instances, "list">;
  store: RecordStore;
  /** Sends the full set of rules to the relay. */
  publish(rules: readonly LoadBalancerRule[]): void;
}

/**
 * The control plane of the cloud's load balancers. The relay forwards the connections and runs the
 * health checks.
 */
export class LoadBalancers {
  private readonly deps: Deps;
  private readonly config: LoadBalancerConfig;

  constructor(deps: Deps, config: LoadBalancerConfig) {
    this.deps = deps;
    this.config = config;
  }

  list = (): LoadBalancer[] => Object.values(this.deps.store.records.loadBalancers);

  /** Creates or updates a load balancer. An update keeps its addresses. */
  async put(id: string, spec: LoadBalancerSpec): Promise<LoadBalancer> {
    const { loadBalancers } = this.deps.store.records;
    const others = this.list().filter((other) => other.id !== id);
    const taken = new Set(others.flatMap((other) => other.addresses));
    const addresses = chooseAddresses(
      spec,
      loadBalancers[id]?.addresses ?? [],
      taken,
      this.config.pool,
    );
    loadBalancers[id] = { ...spec, id, addresses };
    this.deps.store.save();
    await this.publish();
    return loadBalancers[id];
  }

  async remove(id: string): Promise<void> {
    const { loadBalancers } = this.deps.store.records;
    if (!loadBalancers[id]) throw new CloudError("NotFound", `there is no load balancer "${id}"`);
    delete loadBalancers[id];
    this.deps.store.save();
    await this.publish();
  }

  /**
   * Publishes the relay rules of all load balancers. Call it when instances may have been added or
   * removed.
   */
  async publish(): Promise<void> {
    const instances = await this.deps.instances.list();
    this.deps.publish(
      this.list().flatMap((balancer) =>
        buildRelayRules(balancer, instances, this.config.visibleClients),
      ),
    );
  }
}

/**
 * Returns one address per family: the requested one, else the current one, else a free one.
 * @throws CloudError BadRequest if the pool lacks all of the families or the requested address, or
 *   Conflict if that address is taken or a range is exhausted
 */
export function chooseAddresses(
  { address: requested, ipFamilies }: LoadBalancerSpec,
  current: readonly string[],
  taken: ReadonlySet<string>,
  pool: readonly AddressRange[],
): string[] {
  const ranges = ipFamilies.flatMap((family) =>
    pool.filter(({ first }) => getIpFamily(formatIp(first)) === family),
  );

  if (ranges.length === 0) {
    throw new CloudError(
      "BadRequest",
      `load balancers have no ${ipFamilies.join(" or ")} addresses`,
    );
  }
  if (requested && taken.has(requested)) {
    throw new CloudError("Conflict", `the address ${requested} belongs to another load balancer`);
  }
  if (requested && !ranges.some((range) => inAddressRange(range, requested))) {
    const text = ranges
      .map(({ first, last }) => `${formatIp(first)} to ${formatIp(last)}`)
      .join(" or ");
    throw new CloudError(
      "BadRequest",
      `the address ${requested} isn't one of this cloud, which has ${text}`,
    );
  }

  return ranges.map((range) => {
    const preferred = requested && inAddressRange(range, requested) ? [requested] : current;
    const found =
      preferred.find((one) => inAddressRange(range, one) && !taken.has(one)) ??
      firstFreeAddress(range, taken);
    if (!found) {
      throw new CloudError(
        "Conflict",
        `all addresses from ${formatIp(range.first)} to ${formatIp(range.last)} are in use`,
      );
    }
    return found;
  });
}

/**
 * Returns the relay rules for a load balancer. Backends use the same IP family as the frontend
 * address.
 */
export function buildRelayRules(
  balancer: LoadBalancer,
  instances: readonly Instance[],
  visibleClients: readonly string[],
): LoadBalancerRule[] {
  const members = instances.filter(({ id }) => balancer.instances.includes(id));
  return balancer.addresses.flatMap((address) => {
    const isSameFamily = (other: string) => getIpFamily(other) === getIpFamily(address);
    const targets = members
      .map(({ addresses }) => addresses.find(isSameFamily))
      .filter((target) => target !== undefined)
      .sort();
    return balancer.listeners.map(({ protocol, port, instancePort }) => ({
      key: `${protocol} ${joinHostPort(address, port)}`,
      protocol,
      address,
      port,
      service: `${balancer.id}:${port}`,
      backends: targets.map((target) => joinHostPort(target, instancePort)),
      ...(balancer.affinitySeconds ? { affinityMs: balancer.affinitySeconds * 1000 } : {}),
      ...(balancer.sourceRanges.length > 0 ? { sources: balancer.sourceRanges } : {}),
      ...(balancer.preserveClientIp
        ? { preserveSource: visibleClients.filter((range) => isSameFamily(range)) }
        : {}),
      healthPort: balancer.healthPort,
    }));
  });
}
