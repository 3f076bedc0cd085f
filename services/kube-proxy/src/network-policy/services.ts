import { digest } from "../nft/ruleset.ts";
import { formatGrant, type Grant, type Grants } from "./grants.ts";
import type { PolicyModel } from "./model.ts";
import type { Protocol } from "./policy.ts";

/** An address and port at which kube-proxy listens, and the endpoints behind it. */
export interface ServiceAddress {
  protocol: Protocol;
  address: string;
  port: number;
  backends: readonly { ip: string; port: number }[];
}

/**
 * Which clients may connect to Services at all. kube-proxy accepts a connection before it knows the
 * endpoint, so without these rules a forbidden client would be connected and then disconnected.
 * Keys are "address protocol port" of the Service.
 */
export interface ServiceFilter {
  /** The chain of allowed clients for each Service. Absent if all clients are allowed. */
  ingress: Map<string, string>;
  clients: Map<string, readonly Grant["others"][]>;
  /** For each chain of egress rules, the Services with no endpoint that it allows. */
  forbidden: Map<string, Set<string>>;
  /**
   * "client address protocol port" of pods that are endpoints themselves. A pod can always reach
   * itself.
   */
  hairpin: Set<string>;
}

interface Context {
  model: PolicyModel;
  grants: Grants;
  node: string;
  egress: ReadonlyMap<string, string>;
  chains: ReadonlyMap<string, readonly Grant[]>;
}

export function compileServices(
  services: readonly ServiceAddress[],
  context: Context,
): ServiceFilter {
  const filter: ServiceFilter = {
    ingress: new Map(),
    clients: new Map(),
    forbidden: new Map(),
    hairpin: new Set(),
  };
  const egressChains = [...new Set(context.egress.values())];

  for (const service of services) {
    if (service.backends.length === 0) continue;
    const key = `${service.address} ${service.protocol} ${service.port}`;

    const clients = findAllowedClients(service, context);
    if (clients) {
      const name = `clients_${digest([...clients.keys()].sort().join("\n"))}`;
      filter.ingress.set(key, name);
      filter.clients.set(name, [...clients.values()]);
    }

    const denied = egressChains.filter((chain) => !reaches(context, chain, service));
    for (const chain of denied) {
      const set = filter.forbidden.get(chain) ?? new Set();
      filter.forbidden.set(chain, set.add(key));
    }

    if (!clients && denied.length === 0) continue;
    for (const { ip } of service.backends) {
      if (context.model.podAt(ip)?.node === context.node) filter.hairpin.add(`${ip} ${key}`);
    }
  }

  return filter;
}

/** Returns the clients that may use at least one endpoint, or undefined if every client may. */
function findAllowedClients(
  { protocol, backends }: ServiceAddress,
  { model, grants }: Context,
): Map<string, Grant["others"]> | undefined {
  const clients = new Map<string, Grant["others"]>();
  for (const { ip, port } of backends) {
    const pod = model.podAt(ip);
    const allowed = pod && grants.of(pod, "ingress");
    if (!allowed) return undefined;
    for (const grant of allowed) {
      if (!grants.covers({ ...grant, others: undefined }, ip, { ip, protocol, port })) continue;
      if (!grant.others) return undefined;
      clients.set(
        formatGrant({
          others: grant.others,
          protocol: undefined,
          ports: undefined,
          servers: undefined,
        }),
        grant.others,
      );
    }
  }
  return clients;
}

function reaches(
  { chains, grants }: Context,
  chain: string,
  { protocol, backends }: ServiceAddress,
): boolean {
  return backends.some(({ ip, port }) =>
    chains.get(chain)?.some((grant) => grants.covers(grant, ip, { ip, protocol, port })),
  );
}
