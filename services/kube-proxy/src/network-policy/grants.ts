import type { LabelMatcher } from "@flotilla/api";
import { formatCidr } from "@flotilla/base";
import { digest } from "../nft/ruleset.ts";
import type { PodInfo } from "./inputs.ts";
import { contains, type PolicyModel } from "./model.ts";
import type { Block, Direction, Peer, PodPeer, Port, Protocol } from "./policy.ts";

/**
 * One thing that a pod's policies allow, in a form that nftables can check: the address on the
 * other side must be in `others` and the server's port in `ports`. What is undefined isn't checked.
 */
export interface Grant {
  others: { set: string } | Block | undefined;
  protocol: Protocol | undefined;
  ports: readonly [number, number] | undefined;
  /**
   * A second set, which must contain the server's address: the pods that have a port of the
   * required name.
   */
  servers: string | undefined;
}

/**
 * Computes the grants of pods, and the sets of addresses to which they refer. Pods whose policies
 * allow the same get equal grants.
 */
export class Grants {
  /** Pods' addresses, by the name of the set. */
  readonly addresses = new Map<string, Set<string>>();
  private readonly cache = {
    ingress: new Map<PodInfo, Grant[] | undefined>(),
    egress: new Map<PodInfo, Grant[] | undefined>(),
  };
  private readonly model: PolicyModel;
  private readonly pods: readonly PodInfo[];

  constructor(model: PolicyModel, pods: readonly PodInfo[]) {
    this.model = model;
    this.pods = pods;
  }

  /**
   * Returns what a pod's policies allow in a direction, or undefined if no policy isolates the pod.
   */
  of(pod: PodInfo, direction: Direction): Grant[] | undefined {
    const cache = this.cache[direction];
    if (!cache.has(pod)) cache.set(pod, this.compute(pod, direction));
    return cache.get(pod);
  }

  private compute(pod: PodInfo, direction: Direction): Grant[] | undefined {
    const policies = this.model.listPolicies(pod, direction);
    if (policies.length === 0) return undefined;
    const grants = policies.flatMap((policy) =>
      (policy[direction] ?? []).flatMap(({ peers, ports }) =>
        (peers ?? [undefined]).flatMap((peer) =>
          (ports ?? [undefined]).flatMap((port) =>
            this.grant(peer, port, direction === "ingress" ? pod : undefined),
          ),
        ),
      ),
    );
    const byText = new Map(grants.map((grant) => [formatGrant(grant), grant]));
    return [...byText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, grant]) => grant);
  }

  /** Returns whether a grant covers a connection with `other`. */
  covers(
    grant: Grant,
    other: string,
    server: { ip: string; protocol: Protocol; port: number },
  ): boolean {
    const { others, protocol, ports, servers } = grant;
    if (others && "set" in others && !this.addresses.get(others.set)?.has(other)) return false;
    if (
      others &&
      !("set" in others) &&
      !(contains(others.range, other) && !others.except.some((r) => contains(r, other)))
    ) {
      return false;
    }
    if (servers && !this.addresses.get(servers)?.has(server.ip)) return false;
    return (
      (!protocol || protocol === server.protocol) &&
      (!ports || (ports[0] <= server.port && server.port <= ports[1]))
    );
  }

  /**
   * Returns the grants for one peer and one port of a rule.
   * @param server the pod to which a port's name belongs. Undefined for egress, where each server
   *   may use another number.
   */
  private grant(
    peer: Peer | undefined,
    port: Port | undefined,
    server: PodInfo | undefined,
  ): Grant[] {
    const others = peer?.kind === "pods" ? { set: this.addressSet(peer) } : peer;
    const plain = { others, protocol: port?.protocol, ports: undefined, servers: undefined };
    if (typeof port?.port !== "string") return [{ ...plain, ports: port?.port }];
    const named = (pod: PodInfo) =>
      pod.ports
        .filter((p) => p.name === port.port && p.protocol === port.protocol)
        .map((p) => p.port);
    if (server) {
      return named(server).map((number) => ({ ...plain, ports: [number, number] as const }));
    }
    const numbers = new Set(this.pods.flatMap(named));
    return [...numbers].map((number) => {
      const servers = this.set(
        `ports_${digest(`${port.protocol} ${port.port} ${number}`)}`,
        (pod) => named(pod).includes(number),
      );
      return { ...plain, ports: [number, number] as const, servers };
    });
  }

  private addressSet(peer: PodPeer): string {
    const selector = (labels: LabelMatcher) => (labels.empty ? "all" : `(${labels})`);
    const where = typeof peer.namespaces === "string" ? peer.namespaces : selector(peer.namespaces);
    return this.set(`pods_${digest(`${where} ${selector(peer.pods)}`)}`, (pod) =>
      this.model.selects(peer, pod),
    );
  }

  private set(name: string, includes: (pod: PodInfo) => boolean): string {
    if (!this.addresses.has(name)) {
      this.addresses.set(name, new Set(this.pods.filter(includes).flatMap((pod) => pod.ips)));
    }
    return name;
  }
}

/** Returns a canonical string for a grant. */
export function formatGrant({ others, protocol, ports, servers }: Grant): string {
  const where = !others
    ? ""
    : "set" in others
      ? others.set
      : [others.range, ...others.except].map(formatCidr).join("-");
  return [where, protocol, ports?.join("-"), servers].join(" ");
}
