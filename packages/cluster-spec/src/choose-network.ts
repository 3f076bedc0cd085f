import { getIpFamily, parseCidr, rangesOverlap } from "@flotilla/base";
import { ipv6NodeSubnet, ipv6RangesFor, type Network, type Ranges } from "./network.ts";
import type { ClusterDocument } from "./schema.ts";

const span = (first: number, last: number, step = 1): number[] =>
  Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, i) => first + i * step);

/** /16 CIDRs outside of 10.0.0.0/8, which some corporate networks use entirely. */
const FALLBACK_CIDRS = [
  ...span(16, 31).map((n) => `172.${n}.0.0/16`),
  ...span(64, 127).map((n) => `100.${n}.0.0/16`),
  "198.18.0.0/16",
  "198.19.0.0/16",
];

type SubnetField = "nodeSubnet" | keyof Ranges;

/** Candidate CIDRs in order of preference, starting with the defaults. */
const CANDIDATES: Record<SubnetField, readonly string[]> = {
  nodeSubnet: [
    ...span(0, 255).map((n) => `172.30.${n}.0/24`),
    ...span(100, 254).map((n) => `192.168.${n}.0/24`),
    ...span(0, 255).map((n) => `198.19.${n}.0/24`),
  ],
  serviceSubnet: [...span(96, 224, 16).map((n) => `10.${n}.0.0/12`), ...FALLBACK_CIDRS],
  podSubnet: [
    ...span(244, 254).map((n) => `10.${n}.0.0/16`),
    ...span(32, 95).map((n) => `10.${n}.0.0/16`),
    ...FALLBACK_CIDRS,
  ],
};

/** The network settings that the user specified. */
export interface NetworkOptions extends Partial<Ranges> {
  ipFamily?: "ipv4" | "ipv6" | "dual";
  /** The IPv6 CIDRs of a dual-stack cluster. */
  ipv6?: Partial<Ranges>;
}

/**
 * Splits the CIDRs of a document by IP family. In a dual-stack cluster, a field may have one of
 * each, separated by a comma, as in kind.
 */
export function getNetworkOptions({ networking = {} }: ClusterDocument): NetworkOptions {
  const { ipFamily } = networking;
  const primaryFamily = ipFamily === "ipv6" ? "IPv6" : "IPv4";
  const options: NetworkOptions = { ipFamily };

  for (const field of ["serviceSubnet", "podSubnet"] as const) {
    for (const cidr of networking[field]?.split(",") ?? []) {
      if (getIpFamily(cidr) === primaryFamily) {
        options[field] = cidr;
      } else if (ipFamily === "dual") {
        options.ipv6 = { ...options.ipv6, [field]: cidr };
      }
    }
  }
  return options;
}

/**
 * Returns the CIDRs that a candidate implies: the candidate, the IPv6 CIDR with the same digits, or
 * both.
 */
function usedRanges(
  field: SubnetField,
  candidate: string,
  ipFamily: NonNullable<NetworkOptions["ipFamily"]>,
): string[] {
  if (field === "nodeSubnet") {
    return ipFamily === "ipv4" ? [candidate] : [candidate, ipv6NodeSubnet(candidate)];
  }
  const ipv6 = ipv6RangesFor({ podSubnet: candidate, serviceSubnet: candidate })[field];
  return { ipv4: [candidate], ipv6: [ipv6], dual: [candidate, ipv6] }[ipFamily];
}

/**
 * Chooses the unspecified CIDRs so that they overlap neither each other nor `taken`. The host can
 * then route to several clusters, and pods still reach the host's networks. If every candidate
 * overlaps, the default is used.
 */
export function chooseNetwork(
  { ipFamily = "ipv4", ipv6, ...specified }: NetworkOptions,
  taken: readonly string[],
): Network {
  const chosen: Partial<Network> = { ...specified };
  const used: string[] = Object.values(specified);
  const areFree = (ranges: readonly string[], others: readonly string[]) =>
    ranges.every((range) =>
      others.every((other) => !rangesOverlap(parseCidr(other)!, parseCidr(range)!)),
    );
  for (const field of ["nodeSubnet", "serviceSubnet", "podSubnet"] as const) {
    if (chosen[field]) continue;
    const candidates = CANDIDATES[field].map((candidate) => usedRanges(field, candidate, ipFamily));
    const ranges =
      candidates.find((candidate) => areFree(candidate, [...used, ...taken])) ??
      candidates.find((candidate) => areFree(candidate, used)) ??
      candidates[0]!;
    chosen[field] = ranges[0]!;
    used.push(...ranges);
  }
  const network = chosen as Network;
  return ipFamily === "dual"
    ? { ...network, ipv6: { ...ipv6RangesFor(network), ...ipv6 } }
    : network;
}
