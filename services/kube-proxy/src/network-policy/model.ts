import { type IpRange, parseIp, rangeIncludes } from "@flotilla/base";
import type { PodInfo, PolicyInputs } from "./inputs.ts";
import type { Direction, Peer, Policy, Port, Protocol, Rule } from "./policy.ts";

/** A connection after DNAT: neither address is a Service IP. */
export interface Connection {
  client: string;
  server: string;
  protocol: Protocol;
  /** The server's port. */
  port: number;
}

/**
 * Decides which connections NetworkPolicies allow (networking.k8s.io/v1). kube-proxy queries it for
 * Service connections. The nftables rules for all other connections are compiled from the same
 * policies, and tests compare the two.
 */
export class PolicyModel {
  private readonly inputs: PolicyInputs;
  private readonly byAddress = new Map<string, PodInfo>();
  private readonly isolating = new Map<PodInfo, { [D in Direction]: Policy[] }>();

  constructor(inputs: PolicyInputs) {
    this.inputs = inputs;
    for (const pod of inputs.pods) for (const ip of pod.ips) this.byAddress.set(ip, pod);
  }

  podAt(address: string): PodInfo | undefined {
    return this.byAddress.get(address);
  }

  /**
   * Returns the policies that isolate a pod in a direction. If there are none, all connections in
   * that direction are allowed.
   */
  listPolicies(pod: PodInfo, direction: Direction): readonly Policy[] {
    let known = this.isolating.get(pod);
    if (!known) {
      const selecting = this.inputs.policies.filter(
        (p) => p.namespace === pod.namespace && p.pods.matches(pod.labels),
      );
      known = {
        ingress: selecting.filter((p) => p.ingress),
        egress: selecting.filter((p) => p.egress),
      };
      this.isolating.set(pod, known);
    }
    return known[direction];
  }

  /**
   * Returns whether the policies of one side allow the connection: the server's policies for
   * ingress, and the client's policies for egress.
   */
  allows(direction: Direction, connection: Connection): boolean {
    if (connection.client === connection.server) return true; // a pod can't block access to itself
    const [subject, other] =
      direction === "ingress"
        ? [connection.server, connection.client]
        : [connection.client, connection.server];
    const pod = this.podAt(subject);
    const policies = pod ? this.listPolicies(pod, direction) : [];
    if (policies.length === 0) return true;
    return policies.some((policy) =>
      policy[direction]?.some((rule) => this.ruleAllows(rule, other, connection)),
    );
  }

  /** Returns whether a peer of a policy includes an address. */
  includes(peer: Peer, address: string): boolean {
    if (peer.kind === "block") {
      return (
        contains(peer.range, address) && !peer.except.some((range) => contains(range, address))
      );
    }
    const pod = this.podAt(address);
    return pod !== undefined && this.selects(peer, pod);
  }

  selects({ namespaces, pods }: Extract<Peer, { kind: "pods" }>, pod: PodInfo): boolean {
    const inNamespace =
      typeof namespaces === "string"
        ? namespaces === pod.namespace
        : namespaces.matches(this.inputs.namespaces.get(pod.namespace) ?? {});
    return inNamespace && pods.matches(pod.labels);
  }

  private ruleAllows({ peers, ports }: Rule, other: string, connection: Connection): boolean {
    return (
      (!peers || peers.some((peer) => this.includes(peer, other))) &&
      (!ports || ports.some((port) => this.portIncludes(port, connection)))
    );
  }

  private portIncludes({ protocol, port }: Port, connection: Connection): boolean {
    if (protocol !== connection.protocol) return false;
    if (port === undefined) return true;
    if (typeof port !== "string") return port[0] <= connection.port && connection.port <= port[1];
    // A name stands for the port of that name in the server's pod.
    const named = this.podAt(connection.server)?.ports ?? [];
    return named.some(
      (p) => p.name === port && p.protocol === protocol && p.port === connection.port,
    );
  }
}

export function contains(range: IpRange, text: string): boolean {
  const ip = parseIp(text);
  return ip !== undefined && rangeIncludes(range, ip);
}
