import { ignoreErrorCodes } from "@flotilla/base";
import { addressOf, type Place, placeOf } from "./ordinals.ts";

/** Another machine, with the address that it always has, and that of its present pod. */
export interface Neighbour {
  lasting: string;
  pod: string;
  role: Place["role"];
}

/** The questions to DNS that are needed to find pods. */
export interface Dns {
  resolveSrv(name: string): Promise<{ name: string }[]>;
  resolve4(name: string): Promise<string[]>;
}

/**
 * Finds the pods of all other machines. The headless Service that their StatefulSets name has a record for each of them.
 * @param service its full name, such as "flotilla-machines.lab.svc.cluster.local"
 * @param port the name of one of its ports
 * @param self the name of this pod
 * @throws Error if DNS doesn't answer
 */
export async function findOthers(dns: Dns, service: string, port: string, range: string, self: string): Promise<Neighbour[]> {
  const hosts = [...new Set((await dns.resolveSrv(`_${port}._tcp.${service}`)).map(({ name }) => name))].sort();
  const found = hosts.map(async (host) => {
    const pod = host.split(".")[0]!;
    const place = placeOf(pod);
    if (!place || pod === self) return [];
    // A pod may have gone since the first answer.
    const [address] = (await dns.resolve4(host).catch(ignoreErrorCodes("ENOTFOUND", "ENODATA"))) ?? [];
    return address === undefined ? [] : [{ lasting: addressOf(range, place), pod: address, role: place.role }];
  });
  return (await Promise.all(found)).flat();
}

/** Returns the domain of this pod's namespace, such as "lab.svc.cluster.local", which the kubelet has put first in the search list. */
export function ownDomain(resolvConf: string): string {
  const domain = /^search\s+(\S+)/m.exec(resolvConf)?.[1];
  if (!domain) throw new Error("/etc/resolv.conf has no search list: the pod needs the dnsPolicy ClusterFirst");
  return domain;
}
