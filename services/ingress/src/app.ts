import { createSecureContext } from "node:tls";
import {
  EndpointSlices,
  type Ingress,
  IngressClasses,
  Ingresses,
  isBuiltinIngress,
  type KubeObject,
  Secrets,
  Services,
} from "@flotilla/api";
import type { Clock, Logger, Random } from "@flotilla/base";
import { type ApiClient, splitKey } from "@flotilla/client";
import { type EventSource, Manager, Reconciler, selfKey } from "@flotilla/controller";
import { createCa, issue } from "@flotilla/pki";
import { BY_SERVICE, createEndpoints, serviceOfSlice } from "./endpoints.ts";
import { GatewayController } from "./gateway/controller.ts";
import { compileIngresses, type PortNumbers } from "./ingress/compile.ts";
import type { IngressMetrics } from "./metrics.ts";
import { ProblemReporter } from "./problem-reporter.ts";
import { Balancer } from "./proxy/balancer.ts";
import { Forwarder } from "./proxy/forwarder.ts";
import { createHandler } from "./proxy/handler.ts";
import { createHttp1 } from "./proxy/http1.ts";
import { createHttp2 } from "./proxy/http2.ts";
import { PortServers } from "./proxy/port-servers.ts";
import { publishedAddresses, sameAddresses } from "./published.ts";
import type { Certificate } from "./routing/table.ts";
import type { Sources } from "./sources.ts";

export interface ControllerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  client: ApiClient;
  metrics: IngressMetrics;
  accessLog(line: string): void;
}

export interface ControllerConfig {
  address: string;
  ports: PortNumbers;
  /**
   * "namespace/name" of the Service in front of the proxy. Its address is published in the status
   * of Ingresses.
   */
  publishService: string;
  useForwardedHeaders: boolean;
}

export interface IngressController {
  start(): void;
  /** Returns whether the routes of all Ingresses have been loaded. */
  ready(): boolean;
  /** Returns the actual listening port for a configured port, which may be 0. */
  getPort(port: number): number;
  stop(): Promise<void>;
}

/** Changes within this window cause a single rebuild of the routing table. */
const DEBOUNCE_MS = 20;
/**
 * Warning events are delayed by this long, because the objects of a manifest are created one at a
 * time.
 */
const EVENT_DELAY_MS = 3_000;
const TABLE = "table";

/**
 * Returns the self-signed certificate for hosts that have none. It has the same names as
 * ingress-nginx's.
 */
function createDefaultCertificate(env: Parameters<typeof createCa>[1]): Certificate {
  const subject = { commonName: "Kubernetes Ingress Controller Fake Certificate" };
  return issue(
    createCa("Flotilla Ingress", env),
    { subject, altNames: ["ingress.local"], usages: ["server"] },
    env,
  );
}

export function createIngress(deps: ControllerDeps, config: ControllerConfig): IngressController {
  const { clock, random, log, client, metrics } = deps;
  const manager = new Manager(deps);
  const { informers } = manager;
  const base = { clock, random, log };
  const ingresses = informers.informer(Ingresses);
  const classes = informers.informer(IngressClasses);
  const services = informers.informer(Services);
  const secrets = informers.informer(Secrets);
  const slices = informers.informer(EndpointSlices, { indexers: { [BY_SERVICE]: serviceOfSlice } });
  const recorder = manager.eventRecorder({ component: "flotilla-ingress-controller" });
  const reporter = new ProblemReporter(recorder);

  const balancer = new Balancer(createEndpoints(slices, services), clock);
  const http1 = createHttp1(clock);
  const http2 = createHttp2(clock);
  const forwarder = new Forwarder({
    clock,
    random,
    balancer,
    transports: { http: http1, https: http1, h2c: http2, h2: http2 },
  });
  const handler = createHandler(
    { ...deps, forwarder, recordRequest: metrics.recordRequest },
    config,
  );
  const servers = new PortServers(handler, deps, config.address);

  const find = <T>(
    lister: { get(name: string, namespace?: string): T | undefined },
    key: string,
  ) => {
    const { name, namespace } = splitKey(key);
    return lister.get(name, namespace);
  };
  const sources: Sources = {
    service: (key) => find(services.lister, key),
    secret: (key) => find(secrets.lister, key),
  };
  const fallback = createDefaultCertificate({ nowMs: clock.now(), random });
  const isManaged = (ingress: Ingress) =>
    isBuiltinIngress(ingress, (name) => classes.lister.get(name));
  const managedIngresses = () => ingresses.lister.list().filter(isManaged);

  const checkCertificate = (certificate: Certificate) => void createSecureContext(certificate);
  const changed = () => tables.queue.addAfter(TABLE, DEBOUNCE_MS);
  const gateways = new GatewayController(
    { ...deps, informers, sources, checkCertificate, changed },
    config.publishService,
  );

  let problems: ReadonlyMap<KubeObject, readonly string[]> = new Map();
  let ready = false;
  const reads = [ingresses, classes, services, secrets, slices];
  const tables = new Reconciler(base, {
    name: "routes",
    reads,
    reconcile: async () => {
      const compiled = compileIngresses({
        ingresses: managedIngresses(),
        sources,
        ports: config.ports,
        fallback,
        checkCertificate,
      });
      problems = compiled.problems;
      await servers.update({ entries: [...compiled.entries, ...gateways.compile()] });
      if (!ready) log.info("serving", { ingresses: managedIngresses().length });
      ready = true;
      events.queue.addAfter(TABLE, EVENT_DELAY_MS);
    },
  });
  const events = new Reconciler(base, {
    name: "events",
    reconcile: async () => reporter.report(problems),
  });
  const rebuildOn = <T>(source: EventSource<T>) =>
    tables.watch(source, () => TABLE, { debounceMs: DEBOUNCE_MS });
  rebuildOn(ingresses);
  rebuildOn(classes);
  rebuildOn(services);
  rebuildOn(secrets);

  const status = new Reconciler(base, {
    name: "status",
    reads,
    reconcile: async (key) => {
      const ingress = find(ingresses.lister, key);
      if (!ingress || !isManaged(ingress)) return;
      const desired = publishedAddresses(sources.service(config.publishService));
      if (sameAddresses(ingress.status?.loadBalancer?.ingress ?? [], desired)) return;
      await client.updateStatus(Ingresses, {
        ...ingress,
        status: { loadBalancer: { ingress: desired } },
      });
      recorder.event(ingress, "Normal", "Sync", "Scheduled for sync");
    },
  });
  status.watch(ingresses, selfKey);
  const allIngressKeys = () =>
    ingresses.lister.list().map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  status.watch(classes, allIngressKeys);
  status.watch(services, ({ metadata }) =>
    `${metadata.namespace}/${metadata.name}` === config.publishService ? allIngressKeys() : [],
  );

  // Without any objects no event triggers a sync, but the ports must be served anyway.
  tables.queue.add(TABLE);
  for (const [name, controller] of Object.entries({ tables, events, status, gateways })) {
    manager.addReconciler(name, () => controller);
  }
  let running: ReturnType<Manager["start"]> | undefined;
  return {
    start() {
      running = manager.start();
    },
    ready: () => ready,
    getPort: (port) => servers.boundPort(port),
    async stop() {
      await Promise.all([running?.stop(), servers.close()]);
      http1.close();
      http2.close();
    },
  };
}
