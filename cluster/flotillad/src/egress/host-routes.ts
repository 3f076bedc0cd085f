import { readdirSync } from "node:fs";
import { join } from "node:path";
import { getIpFamily, parseCidr, rangesOverlap, unlessErrorCode } from "@flotilla/base";
import { listAllRanges } from "@flotilla/cluster-spec";
import { run } from "@flotilla/process/command.ts";
import { readState } from "../config/index.ts";
import { hostNameServers } from "./host-dns.ts";

interface Route {
  dst: string;
  dev?: string;
  type?: string;
}

/**
 * Returns the CIDRs that the host has routes to, in any routing table, since VPNs often use a
 * separate one. The host's nameservers are included even if they are behind the default route: in a
 * pod of another Kubernetes cluster, they are in its Service CIDR.
 */
export async function routedRanges(except?: string): Promise<string[]> {
  // Without iproute2 no routes are known. The commands that need it report that it is missing.
  const text = await run(["ip", "-4", "-json", "route", "show", "table", "all"]).catch(() => "[]");
  const nameServers = hostNameServers().filter((address) => getIpFamily(address) === "IPv4");
  return [
    ...getRanges(JSON.parse(text || "[]"), except),
    ...nameServers.map((address) => `${address}/32`),
  ];
}

/** Omits default routes and routes through the device `except`. */
export function getRanges(routes: readonly Route[], except?: string): string[] {
  return routes
    .filter(
      ({ dev, type }) => (!dev || dev !== except) && type !== "multicast" && type !== "broadcast",
    )
    .map(({ dst }) => (dst.includes("/") ? dst : `${dst}/32`))
    .filter((dst) => (parseCidr(dst)?.prefix ?? 0) > 1); // some VPNs use 0.0.0.0/1 and 128.0.0.0/1 as their default route
}

/** Returns the CIDRs of all clusters in the directory `home`, running or not. */
export function clusterRanges(home: string): string[] {
  return (unlessErrorCode(["ENOENT"], () => readdirSync(home)) ?? []).flatMap((name) => {
    try {
      const network = readState(join(home, name, "cluster.json"))?.spec.network;
      return network ? listAllRanges(network) : [];
    } catch {
      return []; // an unreadable file belongs to a cluster that is being created or deleted
    }
  });
}

export const overlapsAny = (range: string, others: readonly string[]): boolean =>
  others.some((other) => rangesOverlap(parseCidr(other)!, parseCidr(range)!));
