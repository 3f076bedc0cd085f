import { type AddressRange, familyOf, firstFreeAddress, formatIp, inAddressRange, joinHostPort } from "@flotilla/base";
import { CloudError, type Instance, type LoadBalancer, type LoadBalancerSpec } from "@flotilla/cloud-api";
import type { LoadBalancerRule } from "@flotilla/forwarding";
import type { Instances } from "./instances.ts";
import type { RecordStore } from "./records.ts";

export interface LoadBalancerConfig {
  /** The addresses that load balancers get: a range, or one of each IP family. */
  pool: readonly AddressRange[];
  /**
   * The ranges of clients whose own address instances can see. Machines of the cluster would answer each other directly, and not through
   * the load balancer.
   */
  visible: readonly string[];
}

interface Ports {
  instances: Pick<Instances, "list">;
  store: RecordStore;
  /** Gives all rules to the program that forwards the connections. */
  publish(rules: readonly LoadBalancerRule[]): void;
}

/** The load balancers of the cloud. They decide here, and the relay forwards connections and checks the health of the instances. */
export class LoadBalancers {
  private readonly ports: Ports;
  private readonly config: LoadBalancerConfig;

  constructor(ports: Ports, config: LoadBalancerConfig) {
    this.ports = ports;
    this.config = config;
  }

  list = (): LoadBalancer[] => Object.values(this.ports.store.records.loadBalancers);

  /** Makes a load balancer, or changes the one with this id. It keeps its addresses. */
  async put(id: string, spec: LoadBalancerSpec): Promise<LoadBalancer> {
    const { loadBalancers } = this.ports.store.records;
    const taken = new Set(this.list().flatMap((other) => (other.id === id ? [] : other.addresses)));
    const addresses = chooseAddresses(spec, loadBalancers[id]?.addresses ?? [], taken, this.config.pool);
    loadBalancers[id] = { ...spec, id, addresses };
    this.ports.store.save();
    await this.publish();
    return loadBalancers[id];
  }

  async remove(id: string): Promise<void> {
    const { loadBalancers } = this.ports.store.records;
    if (!loadBalancers[id]) throw new CloudError("NotFound", `there is no load balancer "${id}"`);
    delete loadBalancers[id];
    this.ports.store.save();
    await this.publish();
  }

  /** Must be called when instances may have come or gone. */
  async publish(): Promise<void> {
    const instances = await this.ports.instances.list();
    this.ports.publish(this.list().flatMap((balancer) => rulesOf(balancer, instances, this.config.visible)));
  }
}

/** Returns an address of each family: the one that is asked for, the one that the load balancer has, or a free one. @throws CloudError */
export function chooseAddresses(
  { address: asked, ipFamilies }: LoadBalancerSpec,
  before: readonly string[],
  taken: ReadonlySet<string>,
  pool: readonly AddressRange[],
): string[] {
  const ranges = ipFamilies.flatMap((family) => pool.filter(({ first }) => familyOf(formatIp(first)) === family));
  if (ranges.length === 0) throw new CloudError("BadRequest", `load balancers have no ${ipFamilies.join(" or ")} addresses`);
  if (asked && taken.has(asked)) throw new CloudError("Conflict", `the address ${asked} belongs to another load balancer`);
  if (asked && !ranges.some((range) => inAddressRange(range, asked))) {
    const text = ranges.map(({ first, last }) => `${formatIp(first)} to ${formatIp(last)}`).join(" or ");
    throw new CloudError("BadRequest", `the address ${asked} isn't one of this cloud, which has ${text}`);
  }
  return ranges.map((range) => {
    const preferred = asked && inAddressRange(range, asked) ? [asked] : before;
    const found = preferred.find((one) => inAddressRange(range, one) && !taken.has(one)) ?? firstFreeAddress(range, taken);
    if (!found) throw new CloudError("Conflict", `all addresses from ${formatIp(range.first)} to ${formatIp(range.last)} are in use`);
    return found;
  });
}

/** Returns the rules by which the relay serves a load balancer. Instances are reached by the IP family of the address. */
export function rulesOf(balancer: LoadBalancer, instances: readonly Instance[], visible: readonly string[]): LoadBalancerRule[] {
  const members = instances.filter(({ id }) => balancer.instances.includes(id));
  return balancer.addresses.flatMap((address) => {
    const isSame = (other: string) => familyOf(other) === familyOf(address);
    const targets = members.flatMap(({ addresses }) => addresses.find(isSame) ?? []).sort();
    return balancer.listeners.map(({ protocol, port, instancePort }) => ({
      key: `${protocol} ${joinHostPort(address, port)}`,
      protocol,
      address,
      port,
      service: `${balancer.id}:${port}`,
      backends: targets.map((target) => joinHostPort(target, instancePort)),
      ...(balancer.affinity_s ? { affinity_ms: balancer.affinity_s * 1000 } : {}),
      ...(balancer.sourceRanges.length > 0 ? { sources: balancer.sourceRanges } : {}),
      ...(balancer.keepsClientAddress ? { visible: visible.filter((range) => isSame(range)) } : {}),
      healthPort: balancer.healthPort,
    }));
  });
}
