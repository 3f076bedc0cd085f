import type { Pod } from "../pods/pod.ts";

const HEADER = "# Kubernetes-managed hosts file";

/**
 * Returns the text of /etc/hosts for a pod's containers. A pod in the host network gets the host's
 * file and its own aliases.
 */
export function hostsFile(
  pod: Pod,
  ips: readonly string[],
  hostname: string,
  domain: string | undefined,
  hostFile: string,
): string {
  const aliases: string[] = [];
  for (const { ip, hostnames } of pod.spec?.hostAliases ?? []) {
    if (ip && hostnames?.length) aliases.push(`${ip}\t${hostnames.join("\t")}`);
  }
  const tail = aliases.length ? `\n# Entries added by HostAliases.\n${aliases.join("\n")}\n` : "";
  if (pod.spec?.hostNetwork) return `${HEADER} (host network).\n${hostFile}${tail}`;
  const lines = [
    `${HEADER}.`,
    "127.0.0.1\tlocalhost",
    "::1\tlocalhost ip6-localhost ip6-loopback",
    "fe00::0\tip6-localnet",
    "fe00::0\tip6-mcastprefix",
    "fe00::1\tip6-allnodes",
    "fe00::2\tip6-allrouters",
    ...ips.map((ip) =>
      domain ? `${ip}\t${hostname}.${domain}\t${hostname}` : `${ip}\t${hostname}`,
    ),
  ];
  return `${lines.join("\n")}\n${tail}`;
}

/**
 * Returns a pod's hostname. If the pod names a subdomain, the domain of its full name is included.
 * A hostnameOverride isn't a name in DNS, so it has no domain (KEP-4762).
 */
export function getHostname(
  pod: Pod,
  nodeName: string,
  clusterDomain: string,
): { hostname: string; domain?: string } {
  if (pod.spec?.hostNetwork) return { hostname: nodeName };
  if (pod.spec?.hostnameOverride) return { hostname: pod.spec.hostnameOverride };
  const hostname = (pod.spec?.hostname ?? pod.metadata.name).slice(0, 63).replace(/[-.]+$/, "");
  if (!pod.spec?.subdomain) return { hostname };
  return {
    hostname,
    domain: `${pod.spec.subdomain}.${pod.metadata.namespace}.svc.${clusterDomain}`,
  };
}

/** The longest hostname that the kernel allows. */
const MAX_KERNEL_HOSTNAME = 64;

/**
 * Returns the hostname that the runtime sets in the pod: the short name, unless the pod sets
 * setHostnameAsFQDN. A hostNetwork pod gets none and keeps the node's, since runc refuses to set
 * one there.
 * @throws Error if the FQDN is too long
 */
export function kernelHostname(
  pod: Pod,
  { hostname, domain }: ReturnType<typeof getHostname>,
): string {
  if (pod.spec?.hostNetwork) return "";
  if (!pod.spec?.setHostnameAsFQDN || !domain) return hostname;
  const full = `${hostname}.${domain}`;
  if (full.length <= MAX_KERNEL_HOSTNAME) return full;
  const why = `FQDN ${full} is too long (${MAX_KERNEL_HOSTNAME} characters is the max, ${full.length} characters requested)`;
  throw new Error(`failed to construct FQDN from pod hostname and cluster domain, ${why}`);
}
