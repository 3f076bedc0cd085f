import type { DNSConfig } from "@flotilla/rpc/cri";
import type { Pod } from "../pods/pod.ts";

export interface ResolvConf {
  servers: string[];
  searches: string[];
  options: string[];
}

export function parseResolvConf(text: string): ResolvConf {
  const conf: ResolvConf = { servers: [], searches: [], options: [] };
  for (const line of text.split("\n")) {
    const [keyword, ...rest] = line
      .replace(/[#;].*/, "")
      .trim()
      .split(/\s+/);
    if (keyword === "nameserver" && rest[0]) {
      conf.servers.push(rest[0]);
    } else if (keyword === "search" || keyword === "domain") {
      conf.searches = rest.filter((s) => s !== ".");
    } else if (keyword === "options") {
      conf.options = rest;
    }
  }
  return conf;
}

/** resolv.conf allows three name servers, and Kubernetes allows 32 search domains for a pod. */
const MAX_SERVERS = 3;
const MAX_SEARCHES = 32;

/**
 * Returns the contents of a pod's resolv.conf, which depend on its dnsPolicy and dnsConfig.
 * @param omitted called with upstream's message if there are more entries than resolv.conf may have
 */
export function podDns(
  pod: Pod,
  cluster: { dns: string[]; domain: string },
  host: ResolvConf,
  omitted: (message: string) => void = () => {},
): DNSConfig {
  const base = basePolicy(pod, cluster, host);
  const extra = pod.spec?.dnsConfig;
  const atMost = (count: number, list: string[], limits: string, what: string, line: string) => {
    const kept = list.slice(0, count);
    const applied = `the applied ${line} line is: ${kept.join(" ")}`;
    if (kept.length < list.length) {
      omitted(`${limits} limits were exceeded, some ${what} have been omitted, ${applied}`);
    }
    return kept;
  };
  const allServers = unique([...base.servers, ...(extra?.nameservers ?? [])]);
  const allSearches = unique([...base.searches, ...(extra?.searches ?? [])]);
  const servers = atMost(MAX_SERVERS, allServers, "Nameserver", "nameservers", "nameserver");
  const searches = atMost(MAX_SEARCHES, allSearches, "Search Line", "search paths", "search");
  const options = new Map(base.options.map((o) => [o.split(":")[0], o]));
  for (const o of extra?.options ?? []) {
    if (o.name) options.set(o.name, o.value ? `${o.name}:${o.value}` : o.name);
  }
  return { servers, searches, options: [...options.values()] };
}

function basePolicy(
  pod: Pod,
  cluster: { dns: string[]; domain: string },
  host: ResolvConf,
): ResolvConf {
  const policy = pod.spec?.dnsPolicy ?? "ClusterFirst";
  if (policy === "None") return { servers: [], searches: [], options: [] };
  const wantsCluster =
    policy === "ClusterFirstWithHostNet" || (policy === "ClusterFirst" && !pod.spec?.hostNetwork);
  if (!wantsCluster || cluster.dns.length === 0) return host;
  const { domain } = cluster;
  const clusterSearches = domain
    ? [`${pod.metadata.namespace}.svc.${domain}`, `svc.${domain}`, domain]
    : [];
  return {
    servers: cluster.dns,
    searches: [...clusterSearches, ...host.searches],
    options: ["ndots:5"],
  };
}

const unique = (list: string[]): string[] => [...new Set(list)];
