import type { EndpointSlice, Node, Service } from "@flotilla/api";
import type { Clock, Logger, Random, Timer } from "@flotilla/base";
import type { Informer } from "@flotilla/client";
import type { Rule } from "@flotilla/forwarding";
import { type ProxyHealth, proxyHealth } from "./health.ts";
import { type HealthCheckServers, planHealthChecks } from "./health-checks.ts";
import type { ProxyMetrics } from "./metrics.ts";
import type { Forwarder } from "./mode.ts";
import { planRules } from "./rules.ts";

export interface ProxyPorts {
  clock: Clock;
  random: Random;
  log: Logger;
  services: Informer<Service>;
  slices: Informer<EndpointSlice>;
  /** Informer for the Node of this machine, whose zone matters. */
  node: Informer<Node>;
  forwarder: Forwarder;
  metrics: ProxyMetrics;
  healthChecks: Pick<HealthCheckServers, "sync">;
  /** Returns the machine's current addresses for node ports. */
  nodePortAddresses: () => string[];
  /** See NodeFacts.ownAddresses. */
  ownAddresses: () => string[];
  /** Called with the rules after they have changed. */
  onRules?: (rules: ReadonlyMap<string, Rule>) => void;
}

export interface ProxyConfig {
  nodeName: string;
  /** Changes within this many milliseconds are applied together. */
  minSyncPeriod_ms: number;
  /** All rules are computed again at this interval, because the machine's addresses can change. */
  syncPeriod_ms: number;
  /** See NodeFacts.sharesPorts. */
  sharesPorts: boolean;
  /** See NodeFacts.podRanges. */
  podRanges: readonly string[];
}

export interface Proxy {
  /** Resolves after the first sync. */
  start(): Promise<void>;
  stop(): void;
  health(): ProxyHealth;
  listening(): string[];
}

export function createProxy(ports: ProxyPorts, config: ProxyConfig): Proxy {
  const { clock, services, slices, node, metrics, log, forwarder } = ports;
  let pending: Timer | undefined;
  let periodic: Timer | undefined;
  let last_ms = 0;
  let unsubscribe: (() => void)[] = [];

  const sync = () => {
    pending?.cancel();
    pending = undefined;
    const begun_ms = clock.monotonic();
    const zone = zoneOf(node.lister.get(config.nodeName));
    const facts = {
      nodeName: config.nodeName,
      nodePortAddresses: ports.nodePortAddresses(),
      ownAddresses: ports.ownAddresses(),
      sharesPorts: config.sharesPorts,
      podRanges: config.podRanges,
      ...(zone ? { zone } : {}),
    };
    const rules = planRules(services.lister.list(), slices.lister.list(), facts);
    forwarder.sync(rules);
    ports.onRules?.(rules);
    const checks = planHealthChecks(services.lister.list(), slices.lister.list(), config.nodeName);
    ports.healthChecks.sync(checks, facts.nodePortAddresses);
    last_ms = clock.now();
    metrics.rules.set(rules.size);
    metrics.lastSync.set(last_ms / 1000);
    metrics.syncDuration.observe((clock.monotonic() - begun_ms) / 1000);
  };
  const soon = () => {
    if (periodic) pending ??= clock.setTimeout(sync, config.minSyncPeriod_ms);
  };

  return {
    async start() {
      // All lists must have arrived before the first sync. Otherwise it would close ports that are in use.
      await Promise.all([services.synced(), slices.synced(), node.synced()]);
      periodic = clock.setInterval(sync, config.syncPeriod_ms);
      unsubscribe = [services, slices].map((i) => (i as Informer<unknown>).subscribe({ add: soon, update: soon, delete: soon }));
      // The node's status changes all the time, but only its zone matters here.
      unsubscribe.push(node.subscribe({ add: soon, update: (next, old) => zoneOf(next) !== zoneOf(old) && soon() }));
      sync();
      log.info("synced", { services: services.lister.list().length, slices: slices.lister.list().length });
    },
    stop() {
      for (const off of unsubscribe) off();
      periodic?.cancel();
      pending?.cancel();
      periodic = pending = undefined;
      forwarder.closeAll();
      ports.healthChecks.sync(new Map(), []);
    },
    health: () => proxyHealth(last_ms, forwarder.progress?.(), config.syncPeriod_ms),
    listening: () => forwarder.listening(),
  };
}

const zoneOf = (node: Node | undefined): string | undefined => node?.metadata.labels?.["topology.kubernetes.io/zone"];
