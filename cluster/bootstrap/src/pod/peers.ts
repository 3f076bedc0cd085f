import { beforeFirst, ignoreErrorCodes } from "@flotilla/base";
import { getNodeAddress, type NodeOrdinal, parseOrdinal } from "./ordinals.ts";

/** Another node, with its stable address and its current pod IP. */
export interface Peer {
  stable: string;
  pod: string;
  role: NodeOrdinal["role"];
}

/** The DNS queries needed to find pods. */
export interface Dns {
  resolveSrv(name: string): Promise<{ name: string }[]>;
  resolve4(name: string): Promise<string[]>;
}

/**
 * Finds the pods of all other nodes through the SRV records of their StatefulSets' headless
 * Service.
 * @param service its FQDN, such as "flotilla-nodes.lab.svc.cluster.local"
 * @param port the name of one of its ports
 * @param self the name of this pod
 * @throws Error if the DNS query fails
 */
export async function findPeers(
  dns: Dns,
  service: string,
  port: string,
  cidr: string,
  self: string,
): Promise<Peer[]> {
  const hosts = [
    ...new Set((await dns.resolveSrv(`_${port}._tcp.${service}`)).map(({ name }) => name)),
  ].sort();
  const found = hosts.map(async (host) => {
    const pod = beforeFirst(host, ".");
    const ordinal = parseOrdinal(pod);
    if (!ordinal || pod === self) return [];
    // A pod may have been deleted since the SRV query.
    const [address] =
      (await dns.resolve4(host).catch(ignoreErrorCodes("ENOTFOUND", "ENODATA"))) ?? [];
    return address === undefined
      ? []
      : [{ stable: getNodeAddress(cidr, ordinal), pod: address, role: ordinal.role }];
  });
  return (await Promise.all(found)).flat();
}

/**
 * Returns the domain of this pod's namespace, such as "lab.svc.cluster.local", which the kubelet
 * has put first in the search list.
 */
export function namespaceDomain(resolvConf: string): string {
  const domain = /^search\s+(\S+)/m.exec(resolvConf)?.[1];
  if (!domain) {
    throw new Error(
      "/etc/resolv.conf has no search list: the pod needs the dnsPolicy ClusterFirst",
    );
  }
  return domain;
}
