import { basename } from "node:path";
import type { Clock, Logger, Random } from "@flotilla/base";
import { type CorefileContext, readCorefile } from "./corefile/settings.ts";
import { createHandler, type Handler } from "./handler.ts";
import { type ClusterInformers, createClusterState } from "./informers.ts";
import type { DnsMetrics } from "./metrics.ts";
import { ServerBlock } from "./server-block.ts";
import type { Exchange } from "./upstream.ts";

export interface DnsDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  informers: ClusterInformers;
  exchange: Exchange;
  metrics: DnsMetrics;
  readFile: CorefileContext["readFile"];
}

export interface DnsConfig {
  domain: string;
  ttlSeconds: number;
  /** Upstream nameservers (host:port) for names outside the cluster. */
  upstreams: string[];
}

export interface Dns {
  handle: Handler;
  /**
   * Returns whether the informers have synced. Until then, a name that seems to be missing may
   * exist.
   */
  ready(): boolean;
  synced(): Promise<void>;
  /**
   * Applies a Corefile, or the default one if undefined. Returns the unsupported directives.
   * @throws CorefileError if the Corefile is invalid
   * @param files contents of other files that it may reference, by base name
   */
  configure(corefile: string | undefined, files?: Readonly<Record<string, string>>): string[];
}

/** Returns the default Corefile, which matches what kubeadm configures for CoreDNS. */
const defaultCorefile = ({ domain, ttlSeconds }: DnsConfig): string => `
.:53 {
    kubernetes ${domain} in-addr.arpa ip6.arpa {
        pods insecure
        fallthrough in-addr.arpa ip6.arpa
        ttl ${ttlSeconds}
    }
    forward . /etc/resolv.conf
    cache 30
    loadbalance
}`;

export function createDns(deps: DnsDeps, config: DnsConfig): Dns {
  const { namespaces, services, slices } = deps.informers;
  const all = [namespaces, services, slices] as {
    synced(): Promise<void>;
    hasSynced(): boolean;
    subscribe: unknown;
  }[];

  let serial = Math.floor(deps.clock.now() / 1000);
  const changed = () => {
    serial = Math.floor(deps.clock.now() / 1000);
  };
  const handler = { add: changed, update: changed, delete: changed };
  services.subscribe(handler);
  slices.subscribe(handler);

  const cluster = createClusterState(deps.informers);
  let blocks: ServerBlock[] = [];

  const configure: Dns["configure"] = (corefile, files = {}) => {
    const readFile = (path: string) => files[basename(path)] ?? deps.readFile(path);
    const context = { readFile, files, systemServers: config.upstreams };
    const { servers, unsupported } = readCorefile(corefile ?? defaultCorefile(config), context);
    blocks = servers.map(
      (settings) => new ServerBlock({ ...deps, cluster, serial: () => serial }, settings),
    );
    return unsupported;
  };

  configure(undefined);
  deps.metrics.observe(() => blocks.map((block) => block.state()));

  return {
    handle: createHandler({ ...deps, blocks: () => blocks }),
    ready: () => all.every((i) => i.hasSynced()),
    async synced() {
      await Promise.all(all.map((i) => i.synced()));
    },
    configure,
  };
}
