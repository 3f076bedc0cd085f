import {
  type LabelMatcher,
  type LabelSelector,
  labelSelectorMatcher,
  type NetworkPolicy,
} from "@flotilla/api";
import { type IpRange, parseCidr } from "@flotilla/base";

export type Protocol = "TCP" | "UDP" | "SCTP";
export type Direction = "ingress" | "egress";

/** A NetworkPolicy whose selectors and ranges have been parsed. */
export interface Policy {
  namespace: string;
  /** Selects the pods of the policy's namespace to which the policy applies. */
  pods: LabelMatcher;
  /** The rules of each direction. A direction that the policy doesn't isolate is undefined. */
  ingress: readonly Rule[] | undefined;
  egress: readonly Rule[] | undefined;
}

/**
 * Allows connections with any of the peers at any of the ports. An undefined list allows all of
 * them.
 */
export interface Rule {
  peers: readonly Peer[] | undefined;
  ports: readonly Port[] | undefined;
}

export type Peer = Block | PodPeer;

export interface Block {
  kind: "block";
  range: IpRange;
  except: readonly IpRange[];
}

/** The pods that match in the namespaces that match. */
export interface PodPeer {
  kind: "pods";
  /** A name for the policy's own namespace, or a selector of namespaces. */
  namespaces: string | LabelMatcher;
  pods: LabelMatcher;
}

export interface Port {
  protocol: Protocol;
  /**
   * First and last number of a range, the name of a container's port, or undefined for all ports of
   * the protocol.
   */
  port: readonly [number, number] | string | undefined;
}

type Spec = NonNullable<NetworkPolicy["spec"]>;
type SpecRule = {
  ports?: NonNullable<Spec["ingress"]>[number]["ports"];
  peers?: NonNullable<Spec["ingress"]>[number]["from"];
};

/**
 * Parses a policy. Invalid CIDRs are dropped, so they allow nothing. The API server rejects them
 * anyway.
 */
export function parsePolicy({ metadata, spec }: NetworkPolicy): Policy {
  const namespace = metadata.namespace!;
  // The API server fills in the types by the same rule.
  const types = spec?.policyTypes ?? ["Ingress", ...(spec?.egress?.length ? ["Egress"] : [])];
  const rules = (list: SpecRule[]) => list.map((rule) => parseRule(namespace, rule));
  return {
    namespace,
    pods: labelSelectorMatcher(spec?.podSelector ?? {}),
    ingress: types.includes("Ingress")
      ? rules((spec?.ingress ?? []).map(({ ports, from }) => ({ ports, peers: from })))
      : undefined,
    egress: types.includes("Egress")
      ? rules((spec?.egress ?? []).map(({ ports, to }) => ({ ports, peers: to })))
      : undefined,
  };
}

function parseRule(namespace: string, { peers, ports }: SpecRule): Rule {
  return {
    peers: peers?.length
      ? peers.map((peer) => parsePeer(namespace, peer)).filter((peer) => peer !== undefined)
      : undefined,
    ports: ports?.length ? ports.map(parsePort) : undefined,
  };
}

function parsePeer(
  namespace: string,
  peer: {
    ipBlock?: { cidr: string; except?: string[] };
    podSelector?: LabelSelector;
    namespaceSelector?: LabelSelector;
  },
): Peer | undefined {
  if (peer.ipBlock) {
    const range = parseCidr(peer.ipBlock.cidr);
    const except = (peer.ipBlock.except ?? [])
      .map((text) => parseCidr(text))
      .filter((cidr) => cidr !== undefined);
    return range ? { kind: "block", range, except } : undefined;
  }
  const namespaces = peer.namespaceSelector
    ? labelSelectorMatcher(peer.namespaceSelector)
    : namespace;
  return { kind: "pods", namespaces, pods: labelSelectorMatcher(peer.podSelector ?? {}) };
}

function parsePort({
  protocol,
  port,
  endPort,
}: {
  protocol?: string;
  port?: number | string;
  endPort?: number;
}): Port {
  return {
    protocol: (protocol ?? "TCP") as Protocol,
    port: typeof port === "number" ? [port, endPort ?? port] : port,
  };
}
