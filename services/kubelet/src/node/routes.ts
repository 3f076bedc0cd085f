import type { Node } from "@flotilla/api";
import { formatIp, getIpFamily } from "@flotilla/base";

export interface PodRoute {
  cidr: string;
  via: string;
}

/** Returns the routes to the pods of all other nodes. */
export function desiredRoutes(nodes: readonly Node[], self: string): PodRoute[] {
  return nodes
    .filter((node) => node.metadata.name !== self && !node.metadata.deletionTimestamp)
    .flatMap((node) => {
      const addresses = (node.status?.addresses ?? [])
        .filter((a) => a.type === "InternalIP")
        .map((a) => a.address);
      const routes: PodRoute[] = [];
      for (const cidr of getPodCIDRs(node)) {
        const via = addresses.find((address) => getIpFamily(address) === getIpFamily(cidr));
        if (via) routes.push({ cidr, via });
      }
      return routes;
    });
}

/** Returns a node's pod CIDRs: one, or one per IP family. */
export const getPodCIDRs = ({ spec }: Node): string[] =>
  spec?.podCIDRs ?? (spec?.podCIDR ? [spec.podCIDR] : []);

/** The routing protocol number that marks the kubelet's routes. */
export const ROUTE_PROTOCOL = "213";

/** Parses the output of `ip route show proto 213`. */
export function parseRoutes(output: string): PodRoute[] {
  const routes: PodRoute[] = [];
  for (const line of output.split("\n")) {
    const match = /^(\S+) via (\S+)/.exec(line.trim());
    if (match?.[1] && match[2]) routes.push({ cidr: match[1], via: match[2] });
  }
  return routes;
}

/**
 * Parses /proc/net/route and returns the IPv4 routes that have a gateway. Addresses in it are
 * hexadecimal, with the last byte first: 0100A8C0 is 192.168.0.1.
 */
export function parseKernelRoutes(text: string): PodRoute[] {
  const address = (hex: string) =>
    [6, 4, 2, 0].map((at) => Number.parseInt(hex.slice(at, at + 2), 16)).join(".");
  const routes: PodRoute[] = [];
  for (const line of text.split("\n")) {
    const [, destination = "", gateway = "", , , , , mask = ""] = line.split("\t");
    if (!/^[0-9A-F]{8}$/.test(gateway) || gateway === "00000000") continue;
    const bits = Number.parseInt(mask, 16).toString(2).replaceAll("0", "").length;
    routes.push({ cidr: `${address(destination)}/${bits}`, via: address(gateway) });
  }
  return routes;
}

/**
 * Parses /proc/net/ipv6_route and returns the routes that have a gateway. The columns are the
 * destination and its prefix, the source and its prefix, and the gateway, all of them hexadecimal.
 */
export function parseKernelIPv6Routes(text: string): PodRoute[] {
  const address = (hex: string) => formatIp({ bits: 128, value: BigInt(`0x${hex}`) });
  const routes: PodRoute[] = [];
  for (const line of text.split("\n")) {
    const [destination = "", prefix = "", , , gateway = ""] = line.split(/\s+/);
    if (!/^[0-9a-f]{32}$/.test(gateway) || /^0+$/.test(gateway)) continue;
    routes.push({
      cidr: `${address(destination)}/${Number.parseInt(prefix, 16)}`,
      via: address(gateway),
    });
  }
  return routes;
}

export const equalRoutes = (a: PodRoute, b: PodRoute): boolean =>
  a.cidr === b.cidr && a.via === b.via;

/** Returns the diff between the current and the desired routes, as arguments for `SET_ROUTES`. */
export function routeChanges(
  desired: readonly PodRoute[],
  existing: readonly PodRoute[],
): [action: string, cidr: string, via: string][] {
  const add = desired.filter((w) => !existing.some((p) => equalRoutes(w, p)));
  const remove = existing.filter((p) => !desired.some((w) => w.cidr === p.cidr));
  return [
    ...add.map((r): [string, string, string] => ["replace", r.cidr, r.via]),
    ...remove.map((r): [string, string, string] => ["del", r.cidr, r.via]),
  ];
}

/**
 * A shell script that applies all changes in its arguments, even if one of them fails. It then
 * exits with 1.
 */
export const SET_ROUTES = `printf 'route %s %s via %s proto ${ROUTE_PROTOCOL}\\n' "$@" | ip -force -batch -`;

/**
 * Returns whether two versions of a node lead to the same route. Most updates are only heartbeats
 * and change nothing here.
 */
export function sameRoute(a: Node, b: Node): boolean {
  const one = desiredRoutes([a], "");
  const other = desiredRoutes([b], "");
  return one.length === other.length && one.every((r, i) => equalRoutes(r, other[i]!));
}
