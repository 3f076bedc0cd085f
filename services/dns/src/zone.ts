import type { Service } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import { type ClusterState, type Endpoint, isHeadless, serviceIPs } from "./cluster-state.ts";
import type { Answer, Question, Record } from "./records.ts";
import { addressOfDashed, addressOfReverse } from "./reverse.ts";

export interface ZoneConfig {
  /** The cluster's domain, such as "cluster.local". */
  domain: string;
  ttlSeconds: number;
  /** Time at which services or endpoints last changed, in whole seconds since the epoch. */
  serial: () => number;
  /** Whether names made from addresses exist, such as 10-244-1-5.default.pod.cluster.local. */
  pods: boolean;
}

const SPEC_VERSION = "1.1.0"; // Kubernetes DNS-Based Service Discovery
const ADMIN = "hostmaster";
const REFRESH_SECONDS = 7_200;
const RETRY_SECONDS = 1_800;
const EXPIRE_SECONDS = 86_400;

/**
 * The result of a lookup. A "branch" is an empty non-terminal: it has subdomains but no records.
 */
type Found =
  | { kind: "hosts"; hosts: Host[] }
  | { kind: "alias"; target: string }
  | { kind: "text"; text: string }
  | { kind: "branch" }
  | { kind: "none" };

interface Host {
  /** The name to which SRV records point. */
  name: string;
  ip: string;
  /** The port number, or 0 where the service has no port. */
  port: number;
}

/**
 * Answers queries for the cluster domain, following the Kubernetes DNS specification and CoreDNS's
 * kubernetes plugin. Returns undefined for other names, which must be forwarded.
 */
export function answerZone(
  question: Question,
  cluster: ClusterState,
  config: ZoneConfig,
): Answer | undefined {
  const name = question.name.toLowerCase().replace(/\.$/, "");
  const reverse = addressOfReverse(name);
  if (reverse !== undefined) return answerReverse(question, reverse, cluster, config);
  if (name === config.domain) return answerApex(question, config, cluster);
  if (!name.endsWith(`.${config.domain}`)) return undefined;
  const labels = name.slice(0, -config.domain.length - 1).split(".");
  const isPod = labels.at(-1) === "pod" && labels.length > 1;
  return render(
    question,
    isPod && !config.pods ? { kind: "none" } : find(labels, cluster, config.domain),
    config,
  );
}

function find(labels: string[], cluster: ClusterState, domain: string): Found {
  const last = labels.at(-1);
  if (labels.length === 1 && last === "dns-version") return { kind: "text", text: SPEC_VERSION };
  if (last === "dns" && labels.length <= 2) {
    if (labels.length === 1) return { kind: "branch" };
    return labels[0] === "ns"
      ? { kind: "hosts", hosts: nameServers(cluster, domain) }
      : { kind: "none" };
  }
  const namespace = labels.at(-2);
  if (namespace === undefined) {
    return last === "svc" || last === "pod" ? { kind: "branch" } : { kind: "none" };
  }
  if (last === "pod") return findPod(labels.slice(0, -2), namespace, cluster, domain);
  if (last !== "svc") return { kind: "none" };
  if (!cluster.namespaceExists(namespace)) return { kind: "none" };
  return findService(labels.slice(0, -2), namespace, cluster, domain);
}

/**
 * Finds 10-244-1-5.default.pod.cluster.local. The address is read from the name, without checking
 * that such a pod exists.
 * CoreDNS calls that "pods insecure", and kubeadm configures it so.
 */
function findPod(
  labels: string[],
  namespace: string,
  cluster: ClusterState,
  domain: string,
): Found {
  if (!cluster.namespaceExists(namespace)) return { kind: "none" };
  if (labels.length === 0) return { kind: "branch" };
  const ip = hasLength(labels, 1) ? addressOfDashed(labels[0]) : undefined;
  return ip === undefined
    ? { kind: "none" }
    : { kind: "hosts", hosts: [{ name: `${labels[0]}.${namespace}.pod.${domain}`, ip, port: 0 }] };
}

/** Finds names below a namespace: `service`, `endpoint.service` and `_port._protocol.service`. */
function findService(
  labels: string[],
  namespace: string,
  cluster: ClusterState,
  domain: string,
): Found {
  const name = labels.at(-1);
  if (name === undefined) return { kind: "branch" };
  const rest = labels.slice(0, -1);
  const service = cluster.service(namespace, name);
  if (!service) return { kind: "none" };
  const base = `${name}.${namespace}.svc.${domain}`;
  if (service.spec?.type === "ExternalName") {
    return rest.length === 0
      ? { kind: "alias", target: (service.spec.externalName ?? "").replace(/\.$/, "") }
      : { kind: "none" };
  }
  if (rest.length > 2) return { kind: "none" };
  const filter = hasLength(rest, 2)
    ? { port: stripUnderscore(rest[0]), protocol: stripUnderscore(rest[1]) }
    : undefined;
  const endpoint = rest.length === 1 ? rest[0] : undefined;
  // "_tcp.service" has only the names of ports below it.
  if (endpoint === "_tcp" || endpoint === "_udp") return { kind: "branch" };
  const hosts =
    isHeadless(service) || endpoint !== undefined
      ? endpointHosts(cluster.endpoints(namespace, name), base, endpoint, filter)
      : clusterIPHosts(service, base, filter);
  return hosts.length > 0 ? { kind: "hosts", hosts } : { kind: "none" };
}

interface PortFilter {
  port: string;
  protocol: string;
}

function clusterIPHosts(service: Service, base: string, filter?: PortFilter): Host[] {
  const ports = (service.spec?.ports ?? []).filter((p) =>
    matches({ name: p.name ?? "", protocol: p.protocol ?? "TCP" }, filter),
  );
  return serviceIPs(service).flatMap((ip) => ports.map((p) => ({ name: base, ip, port: p.port })));
}

function endpointHosts(
  endpoints: Endpoint[],
  base: string,
  hostname?: string,
  filter?: PortFilter,
): Host[] {
  return endpoints
    .filter((e) => hostname === undefined || e.hostname.toLowerCase() === hostname)
    .flatMap((e) => {
      const host = { name: `${e.hostname}.${base}`, ip: e.ip };
      if (e.ports.length === 0) return filter ? [] : [{ ...host, port: 0 }];
      return e.ports.filter((p) => matches(p, filter)).map((p) => ({ ...host, port: p.port }));
    });
}

function matches(port: { name: string; protocol: string }, filter?: PortFilter): boolean {
  return (
    !filter ||
    (port.name.toLowerCase() === filter.port && port.protocol.toLowerCase() === filter.protocol)
  );
}

const stripUnderscore = (label: string) => label.replace(/^_/, "");

function nameServers(cluster: ClusterState, domain: string): Host[] {
  const service = cluster.service("kube-system", "kube-dns");
  return service
    ? serviceIPs(service).map((ip) => ({ name: `ns.dns.${domain}`, ip, port: 53 }))
    : [];
}

function answerApex(question: Question, config: ZoneConfig, cluster: ClusterState): Answer {
  const name = question.name;
  const answer: Answer = {
    rcode: "NOERROR",
    authoritative: true,
    answers: [],
    authorities: [],
    additionals: [],
  };
  if (question.type === "SOA") {
    answer.answers.push(soa(config));
  } else if (question.type === "NS") {
    answer.answers.push({
      type: "NS",
      name,
      ttl: config.ttlSeconds,
      data: `ns.dns.${config.domain}`,
    });
    for (const host of nameServers(cluster, config.domain)) {
      answer.additionals.push(addressRecord(host.name, host.ip, config));
    }
  } else {
    answer.authorities.push(soa(config));
  }
  return answer;
}

function answerReverse(
  question: Question,
  ip: string,
  cluster: ClusterState,
  config: ZoneConfig,
): Answer | undefined {
  const names = [
    ...cluster
      .servicesByIP(ip)
      .map((s) => `${s.metadata.name}.${s.metadata.namespace}.svc.${config.domain}`),
    ...cluster
      .endpointsByIP(ip)
      .map((e) => `${e.endpoint.hostname}.${e.service}.${e.namespace}.svc.${config.domain}`),
  ];
  // upstream may know the address: "fallthrough" in kubeadm's Corefile
  if (names.length === 0) return undefined;
  const answers: Record[] =
    question.type === "PTR"
      ? names.map((data) => ({ type: "PTR", name: question.name, ttl: config.ttlSeconds, data }))
      : [];
  return {
    rcode: "NOERROR",
    authoritative: true,
    answers,
    authorities: answers.length ? [] : [soa(config)],
    additionals: [],
  };
}

function render(question: Question, found: Found, config: ZoneConfig): Answer {
  const answer: Answer = {
    rcode: "NOERROR",
    authoritative: true,
    answers: [],
    authorities: [],
    additionals: [],
  };

  const { name, type } = question;
  const ttl = config.ttlSeconds;
  if (found.kind === "hosts" && (type === "A" || type === "AAAA")) {
    const requested = unique(found.hosts.map((h) => h.ip)).filter(
      (ip) => ip.includes(":") === (type === "AAAA"),
    );
    answer.answers = requested.map((data) => ({ type, name, ttl, data }));
  } else if (found.kind === "hosts" && type === "SRV") {
    srv(found.hosts, name, answer, config);
  } else if (found.kind === "alias") {
    answer.answers = [{ type: "CNAME", name, ttl, data: found.target }];
    if (type === "A" || type === "AAAA") answer.cnameTarget = found.target;
  } else if (found.kind === "text" && type === "TXT") {
    answer.answers = [{ type: "TXT", name, ttl, data: found.text }];
  }

  if (found.kind === "none") answer.rcode = "NXDOMAIN";
  if (answer.answers.length === 0) answer.authorities.push(soa(config));
  return answer;
}

/**
 * Adds an SRV record for each name and port, and the addresses of those names as additional
 * records.
 */
function srv(hosts: Host[], name: string, answer: Answer, config: ZoneConfig): void {
  const targets = new Map(hosts.filter((h) => h.port > 0).map((h) => [`${h.name} ${h.port}`, h]));
  const weight = Math.max(1, Math.floor(100 / targets.size));
  for (const { name: target, port } of targets.values()) {
    answer.answers.push({
      type: "SRV",
      name,
      ttl: config.ttlSeconds,
      data: { priority: 0, weight, port, target },
    });
  }
  const seen = new Set<string>();
  for (const host of hosts) {
    if (host.port === 0 || seen.has(`${host.name} ${host.ip}`)) continue;
    seen.add(`${host.name} ${host.ip}`);
    answer.additionals.push(addressRecord(host.name, host.ip, config));
  }
}

function addressRecord(name: string, ip: string, config: ZoneConfig): Record {
  return { type: ip.includes(":") ? "AAAA" : "A", name, ttl: config.ttlSeconds, data: ip };
}

/**
 * Returns the SOA record of the cluster domain. Its `minimum` lets clients cache negative answers
 * as long as positive ones.
 */
function soa(config: ZoneConfig): Record {
  const data = {
    mname: `ns.dns.${config.domain}`,
    rname: `${ADMIN}.${config.domain}`,
    serial: config.serial(),
    refresh: REFRESH_SECONDS,
    retry: RETRY_SECONDS,
    expire: EXPIRE_SECONDS,
    minimum: config.ttlSeconds,
  };
  return { type: "SOA", name: config.domain, ttl: config.ttlSeconds, data };
}

const unique = (list: string[]) => [...new Set(list)];
