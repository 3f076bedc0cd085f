import { parseCidr, rangesOverlap } from "@flotilla/base";
import { ipv6MachineSubnet, ipv6RangesFor, type Network, type Ranges } from "./network.ts";

const span = (first: number, last: number, step = 1): number[] =>
  Array.from({ length: Math.floor((last - first) / step) + 1 }, (_, i) => first + i * step);

/** Ranges for networks with 65,536 addresses outside of 10.0.0.0/8, all of which some companies use for their own networks. */
const ELSEWHERE = [
  ...span(16, 31).map((n) => `172.${n}.0.0/16`),
  ...span(64, 127).map((n) => `100.${n}.0.0/16`),
  "198.18.0.0/16",
  "198.19.0.0/16",
];

type Part = "machineSubnet" | keyof Ranges;

/** The ranges to choose from, in the order in which they are tried. The first ones are the usual ones. */
const CANDIDATES: Record<Part, readonly string[]> = {
  machineSubnet: [
    ...span(0, 255).map((n) => `172.30.${n}.0/24`),
    ...span(100, 254).map((n) => `192.168.${n}.0/24`),
    ...span(0, 255).map((n) => `198.19.${n}.0/24`),
  ],
  serviceSubnet: [...span(96, 224, 16).map((n) => `10.${n}.0.0/12`), ...ELSEWHERE],
  podSubnet: [...span(244, 254).map((n) => `10.${n}.0.0/16`), ...span(32, 95).map((n) => `10.${n}.0.0/16`), ...ELSEWHERE],
};

/** What the user decides about a cluster's network. */
export interface GivenNetwork extends Partial<Ranges> {
  ipFamily?: "ipv4" | "ipv6" | "dual";
  /** The IPv6 ranges of a dual-stack cluster. */
  ipv6?: Partial<Ranges>;
}

/** Returns the ranges that a cluster uses if it gets a candidate: the candidate, the IPv6 range with the same digits, or both. */
function usedRanges(part: Part, candidate: string, ipFamily: NonNullable<GivenNetwork["ipFamily"]>): string[] {
  if (part === "machineSubnet") return ipFamily === "ipv4" ? [candidate] : [candidate, ipv6MachineSubnet(candidate)];
  const ipv6 = ipv6RangesFor({ podSubnet: candidate, serviceSubnet: candidate })[part];
  return { ipv4: [candidate], ipv6: [ipv6], dual: [candidate, ipv6] }[ipFamily];
}

/**
 * Chooses the ranges that the user doesn't name so that they overlap neither each other nor `taken`. Then the host can have
 * routes to several clusters, and pods still reach the networks that the host has routes to. If every candidate overlaps, the
 * usual range is used.
 */
export function chooseNetwork({ ipFamily = "ipv4", ipv6, ...given }: GivenNetwork, taken: readonly string[]): Network {
  const chosen: Partial<Network> = { ...given };
  const own: string[] = Object.values(given);
  const areFree = (ranges: readonly string[], others: readonly string[]) =>
    ranges.every((range) => others.every((other) => !rangesOverlap(parseCidr(other)!, parseCidr(range)!)));
  for (const part of ["machineSubnet", "serviceSubnet", "podSubnet"] as const) {
    if (chosen[part]) continue;
    const candidates = CANDIDATES[part].map((candidate) => usedRanges(part, candidate, ipFamily));
    const ranges =
      candidates.find((candidate) => areFree(candidate, [...own, ...taken])) ??
      candidates.find((candidate) => areFree(candidate, own)) ??
      candidates[0]!;
    chosen[part] = ranges[0]!;
    own.push(...ranges);
  }
  const network = chosen as Network;
  return ipFamily === "dual" ? { ...network, ipv6: { ...ipv6RangesFor(network), ...ipv6 } } : network;
}
