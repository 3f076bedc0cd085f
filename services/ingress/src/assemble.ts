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
import { type EventSource, Manager, ownKey, Reconciler } from "@flotilla/controller";
import { createCa, issue } from "@flotilla/pki";
import { BY_SERVICE, createEndpoints, serviceOfSlice } from "./endpoints.ts";
import { GatewayController } from "./gateway/controller.ts";
import { compileIngresses, type IngressPorts } from "./ingress/compile.ts";
import type { IngressMetrics } from "./metrics.ts";
import { Balancer } from "./proxy/balancer.ts";
import { Forwarder } from "./proxy/forwarder.ts";
import { createHandler } from "./proxy/handler.ts";
import { createHttp1 } from "./proxy/http1.ts";
import { createHttp2 } from "./proxy/http2.ts";
import { Ports } from "./proxy/ports.ts";
import { publishedAddresses, sameAddresses } from "./published.ts";
import type { Certificate } from "./routing/table.ts";
import type { Sources } from "./sources.ts";
import { Teller } from "./tell.ts";

export interface ControllerPorts {
  clock: Clock;
  random: Random;
  log: Logger;
  client: ApiClient;
  metrics: IngressMetrics;
  accessLog(line: string): void;
}

export interface ControllerConfig {
  address: string;
  ports: IngressPorts;
  /** "namespace/name" of the service through which clients reach the proxy. Its address becomes that of the Ingresses. */
  publishService: string;
  useForwardedHeaders: boolean;
}

export interface IngressController {
  start(): void;
  /** Whether the routes of all Ingresses are in use. */
  ready(): boolean;
  /** The port at which the proxy listens for one of the configured ports, which can be 0. */
  portOf(port: number): number;
  stop(): Promise<void>;
}

/** Changes that come within this time lead to a single new table. */
const SETTLE_MS = 20;
/** Problems are told after this time, because the objects of a manifest are created one after another. */
const PATIENCE_MS = 3_000;
const TABLE = "table";

export function createIngress(ports: ControllerPorts, config: ControllerConfig): IngressController {
  const { clock, random, log, client, metrics } = ports;
  const manager = new Manager(ports);
  const { informers } = manager;
  const base = { clock, random, log };
  const ingresses = informers.informer(Ingresses);
  const classes = informers.informer(IngressClasses);
  const services = informers.informer(Services);
  const secrets = informers.informer(Secrets);
  const slices = informers.informer(EndpointSlices, { indexers: { [BY_SERVICE]: serviceOfSlice } });
  const recorder = manager.eventRecorder({ component: "flotilla-ingress-controller" });
  const teller = new Teller(recorder);

  const balancer = new Balancer(createEndpoints(slices, services), clock);
  const [one, two] = [createHttp1(clock), createHttp2(clock)];
  const forwarder = new Forwarder({ clock, random, balancer, transports: { http: one, https: one, h2c: two, h2: two } });
  const handler = createHandler({ ...ports, forwarder, answered: metrics.answered }, config);
  const listening = new Ports(handler, ports, config.address);

  const find = <T>(lister: { get(name: string, namespace?: string): T | undefined }, key: string) => {
    const { name, namespace } = splitKey(key);
    return lister.get(name, namespace);
  };
  const sources: Sources = { service: (key) => find(services.lister, key), secret: (key) => find(secrets.lister, key) };
  const env = { now_ms: clock.now(), random };
  const fallback: Certificate = issue(
    createCa("Flotilla Ingress", env),
    { subject: { commonName: "Kubernetes Ingress Controller Fake Certificate" }, altNames: ["ingress.local"], usages: ["server"] },
    env,
  );
  const isOurs = (ingress: Ingress) => isBuiltinIngress(ingress, (name) => classes.lister.get(name));
  const ours = () => ingresses.lister.list().filter(isOurs);

  const checkCertificate = (certificate: Certificate) => void createSecureContext(certificate);
  const changed = () => tables.queue.addAfter(TABLE, SETTLE_MS);
  const gateways = new GatewayController({ ...ports, informers, sources, checkCertificate, changed }, config.publishService);

  let problems: ReadonlyMap<KubeObject, readonly string[]> = new Map();
  let ready = false;
  const reads = [ingresses, classes, services, secrets, slices];
  const tables = new Reconciler(base, {
    name: "routes",
    reads,
    reconcile: async () => {
      const compiled = compileIngresses({
        ingresses: ours(),
        sources,
        ports: config.ports,
        fallback,
        checkCertificate,
      });
      problems = compiled.problems;
      await listening.update({ entries: [...compiled.entries, ...gateways.compile()] });
      if (!ready) log.info("serving", { ingresses: ours().length });
      ready = true;
      telling.queue.addAfter(TABLE, PATIENCE_MS);
    },
  });
  const telling = new Reconciler(base, { name: "events", reconcile: async () => teller.tell(problems) });
  const rebuildOn = <T>(source: EventSource<T>) => tables.watch(source, () => TABLE, { settle_ms: SETTLE_MS });
  rebuildOn(ingresses);
  rebuildOn(classes);
  rebuildOn(services);
  rebuildOn(secrets);

  const status = new Reconciler(base, {
    name: "status",
    reads,
    reconcile: async (key) => {
      const ingress = find(ingresses.lister, key);
      if (!ingress || !isOurs(ingress)) return;
      const wanted = publishedAddresses(sources.service(config.publishService));
      if (sameAddresses(ingress.status?.loadBalancer?.ingress ?? [], wanted)) return;
      await client.updateStatus(Ingresses, { ...ingress, status: { loadBalancer: { ingress: wanted } } });
      recorder.event(ingress, "Normal", "Sync", "Scheduled for sync");
    },
  });
  status.watch(ingresses, ownKey);
  const everyIngress = () => ingresses.lister.list().map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  status.watch(classes, everyIngress);
  status.watch(services, ({ metadata }) => (`${metadata.namespace}/${metadata.name}` === config.publishService ? everyIngress() : []));

  // Without any object there is no event, but the ports must answer nevertheless.
  tables.queue.add(TABLE);
  for (const [name, controller] of Object.entries({ tables, telling, status, gateways })) manager.addReconciler(name, () => controller);
  let running: ReturnType<Manager["start"]> | undefined;
  return {
    start() {
      running = manager.start();
    },
    ready: () => ready,
    portOf: (port) => listening.numberOf(port),
    async stop() {
      await Promise.all([running?.stop(), listening.close()]);
      one.close();
      two.close();
    },
  };
}
