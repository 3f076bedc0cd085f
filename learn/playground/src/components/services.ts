import type { EndpointSlice, Service } from "@flotilla/api";
import { randomItem } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import type { EndpointCount } from "@flotilla/dashboard-server/core.ts";
import {
  answerZone,
  type ClusterState,
  clusterInformers,
  createClusterState,
} from "@flotilla/dns/cluster-zone";
import { type NodeInfo, planRules } from "@flotilla/kube-proxy/rules";
import { DOMAIN, NAME_SERVER } from "../network/names.ts";
import type { PodEndpoint, ServiceRoutes } from "../network/pod-network.ts";
import type { Program } from "../virtual/supervisor.ts";
import { connect } from "./access.ts";
import { PolicyEnforcer } from "./policies.ts";

const TTL_SECONDS = 30;
const DNS_PORT = 53;
const POD_RANGES = ["10.244.0.0/16"];

type Rules = ReturnType<typeof planRules>;

export interface Node {
  readonly name: string;
  readonly address: string;
}

/**
 * Routes connections to Services and resolves names, with the real logic of kube-proxy and the DNS
 * server. Only the packets are simulated.
 */
export class ServiceNetwork implements ServiceRoutes {
  private readonly nodes: readonly Node[];
  private readonly servers: readonly string[];
  private read = (): [readonly Service[], readonly EndpointSlice[]] => [[], []];
  private readonly policies = new PolicyEnforcer();
  private clusterState: ClusterState | undefined;
  private readonly rules = new Map<string, Rules>();
  private choose = (_endpoints: readonly string[]): string | undefined => undefined;
  private readonly forwarded = new Map<string, EndpointCount>();

  constructor(nodes: readonly Node[], servers: readonly string[]) {
    this.nodes = nodes;
    this.servers = servers;
  }

  /** Watches the cluster's Services and EndpointSlices. */
  readonly program: Program = (process) => {
    const { clock, random, log } = process;
    const client = connect(process, { user: "admin", servers: this.servers });
    const factory = createInformerFactory({ clock, random, log, client });
    const informers = clusterInformers(factory);
    const changed = () => this.rules.clear();
    for (const informer of [informers.services, informers.slices]) {
      informer.subscribe({ add: changed, update: changed, delete: changed });
    }
    this.read = () => [informers.services.lister.list(), informers.slices.lister.list()];
    this.choose = (endpoints) => randomItem(random, endpoints);
    this.clusterState = createClusterState(informers);
    factory.start(new AbortController().signal);
    this.policies.start(process, client);
  };

  allows({ address }: PodEndpoint, endpoint: string): boolean {
    const [server = "", port] = endpoint.split(":");
    // As on a real cluster, policies don't apply to connections from nodes, such as probes.
    return (
      this.nodes.some((node) => node.address === address) ||
      this.policies.allows(address, server, Number(port))
    );
  }

  findEndpoint({ node }: PodEndpoint, address: string, port: number): string | "none" | undefined {
    // A NodePort is served by the node that owns the address.
    const servingNode = this.nodes.find((each) => each.address === address)?.name ?? node;
    const rule = this.getRules(servingNode).get(`TCP ${address}:${port}`);
    if (!rule) return undefined;
    const backends = rule.internal?.backends ?? rule.backends;
    const endpoint = backends.length > 1 ? this.choose(backends) : backends[0];
    if (endpoint === undefined) return "none";
    const key = `${rule.service} ${endpoint}`;
    this.forwarded.set(key, {
      service: rule.service,
      endpoint,
      value: (this.forwarded.get(key)?.value ?? 0) + 1,
    });
    return endpoint;
  }

  /** Returns the connections that were routed to each endpoint since the last call. */
  takeConnections(): EndpointCount[] {
    const counts = [...this.forwarded.values()];
    this.forwarded.clear();
    return counts;
  }

  /**
   * Resolves an FQDN such as "web.default.svc.cluster.local". Returns nothing if NetworkPolicies
   * keep the client's address from DNS.
   */
  lookUp(name: string, client: string): string[] {
    if (!this.policies.allows(client, NAME_SERVER, DNS_PORT, "UDP")) return [];
    const config = { domain: DOMAIN, ttlSeconds: TTL_SECONDS, serial: () => 0, pods: true };
    const ask = (name: string) =>
      (this.clusterState && answerZone({ name, type: "A" }, this.clusterState, config))?.answers ??
      [];
    // An ExternalName Service may be an alias of another Service.
    const records = ask(name).flatMap((record) =>
      record.type === "CNAME" ? ask(record.data) : record,
    );
    const addresses = [];
    for (const record of records) {
      if (record.type === "A") addresses.push(record.data);
    }
    return addresses;
  }

  private getRules(node: string): Rules {
    const known = this.rules.get(node);
    if (known) return known;
    const address = this.nodes.find(({ name }) => name === node)?.address;
    // Only the cluster's nodes have Service rules.
    if (address === undefined) return new Map();
    const nodeInfo: NodeInfo = {
      nodeName: node,
      nodePortAddresses: [address],
      localAddresses: [address],
      sharesPorts: false,
      podRanges: POD_RANGES,
    };
    const rules = planRules(...this.read(), nodeInfo);
    this.rules.set(node, rules);
    return rules;
  }
}
