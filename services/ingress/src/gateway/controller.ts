import {
  BUILTIN_GATEWAY_CONTROLLER,
  CustomResourceDefinitions,
  isNotFound,
  jsonEqual,
  type KubeObject,
  Namespaces,
  type ResourceType,
  type Service,
  Services,
  type Stored,
} from "@flotilla/api";
import {
  type AnyRoute,
  GATEWAY_GROUP,
  type Gateway,
  GatewayClasses,
  Gateways,
  GrpcRoutes,
  HttpRoutes,
  ReferenceGrants,
} from "@flotilla/api/gateway-api.ts";
import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient, Informer, InformerFactory } from "@flotilla/client";
import { Reconciler } from "@flotilla/controller";
import { publishedAddresses } from "../published.ts";
import type { Certificate, Entry } from "../routing/table.ts";
import type { Sources } from "../sources.ts";
import { type CompiledGateways, compileGateways } from "./compile.ts";
import { GATEWAY_ANNOTATION, getPodPort, planService } from "./service.ts";
import { gatewayStatus, mergeConditions, routeStatus } from "./status.ts";

export interface GatewayDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  client: ApiClient;
  informers: InformerFactory;
  sources: Sources;
  checkCertificate(certificate: Certificate): void;
  /** Called when the routes must be recompiled. */
  changed(): void;
}

const BY_GATEWAY = "gateway";

const getObjectKey = ({ metadata }: KubeObject): string => `${metadata.namespace}/${metadata.name}`;

/** Watches Gateway API objects once their CRDs are installed, and updates their statuses. */
export class GatewayController {
  private readonly deps: GatewayDeps;
  private readonly proxy: string;
  private readonly services: Informer<Service>;
  private readonly statuses: Reconciler;
  private compiled: CompiledGateways = { entries: [], gateways: new Map(), routes: new Map() };
  private synced = false;

  /**
   * Sets up the Service informer and the reconciler that writes statuses.
   * @param proxy "namespace/name" of the service that selects the proxy's pods
   */
  constructor(deps: GatewayDeps, proxy: string) {
    this.deps = deps;
    this.proxy = proxy;
    this.services = deps.informers.informer(Services, {
      indexers: { [BY_GATEWAY]: (service) => this.listOwners(service) },
    });
    const { clock, random, log } = deps;
    this.statuses = new Reconciler(
      { clock, random, log },
      { name: "gateway_status", reconcile: (key) => this.reconcile(key) },
    );
  }

  start(signal: AbortSignal): void {
    this.statuses.start(signal);
    const { informers } = this.deps;
    const definitions = informers.informer(CustomResourceDefinitions, {
      fieldSelector: `metadata.name=gateways.${GATEWAY_GROUP}`,
    });
    const unsubscribe = definitions.subscribe({
      add: () => {
        queueMicrotask(() => unsubscribe());
        void this.startWatches();
      },
    });
  }

  stopped(): Promise<void> {
    return this.statuses.stopped();
  }

  /** Compiles the current objects and enqueues their status updates. */
  compile(): Entry[] {
    if (!this.synced) return [];
    const { informers, sources, checkCertificate } = this.deps;
    const all = <T>(type: ResourceType<T>) => informers.informer(type).lister.list();
    this.compiled = compileGateways({
      gateways: all(Gateways).filter((gateway) => this.isManaged(gateway)),
      httpRoutes: all(HttpRoutes),
      grpcRoutes: all(GrpcRoutes),
      grants: all(ReferenceGrants),
      sources,
      getLabels: (namespace) =>
        informers.informer(Namespaces).lister.get(namespace)?.metadata.labels ?? {},
      podPort: (gateway, port) => getPodPort(this.findService(gateway), port),
      checkCertificate,
    });
    for (const gateway of this.compiled.gateways.keys()) {
      this.statuses.queue.add(`Gateway ${getObjectKey(gateway)}`);
    }
    for (const [route, { kind }] of this.compiled.routes) {
      this.statuses.queue.add(`${kind} ${getObjectKey(route)}`);
    }
    for (const service of this.gatewayServices()) {
      this.statuses.queue.add(`Gateway ${service.metadata.annotations?.[GATEWAY_ANNOTATION]}`);
    }
    for (const { metadata } of all(GatewayClasses)) {
      this.statuses.queue.add(`GatewayClass ${metadata.name}`);
    }
    return this.compiled.entries;
  }

  private async startWatches(): Promise<void> {
    const types: ResourceType[] = [
      GatewayClasses,
      Gateways,
      HttpRoutes,
      GrpcRoutes,
      ReferenceGrants,
      Namespaces,
    ];
    const watched = types.map((type) => this.deps.informers.informer(type));
    await Promise.all(watched.map((informer) => informer.synced()));
    this.synced = true;
    const { changed } = this.deps;
    for (const informer of watched) {
      informer.subscribe({ add: changed, update: changed, delete: changed });
    }
    changed();
  }

  private isManaged({ spec }: Gateway): boolean {
    const found = this.deps.informers.informer(GatewayClasses).lister.get(spec.gatewayClassName);
    return found?.spec.controllerName === BUILTIN_GATEWAY_CONTROLLER;
  }

  private findService(gateway: Gateway): Service | undefined {
    return this.services.lister.byIndex(BY_GATEWAY, getObjectKey(gateway))[0];
  }

  /** Returns the key of a Service's Gateway, if any. Only the proxy's namespace is trusted. */
  private listOwners({ metadata }: Service): string[] {
    const gateway = metadata.annotations?.[GATEWAY_ANNOTATION];
    return gateway && metadata.namespace === this.proxy.split("/")[0] ? [gateway] : [];
  }

  private gatewayServices(): Stored<Service>[] {
    return this.services.lister
      .list({ namespace: this.proxy.split("/")[0] })
      .filter(({ metadata }) => metadata.annotations?.[GATEWAY_ANNOTATION]);
  }

  private async reconcile(key: string): Promise<void> {
    const [kind, id] = key.split(" ") as [string, string];
    if (kind === "GatewayClass") return this.syncClass(id);
    if (kind === "Gateway") return this.syncGateway(id);
    const { client, clock } = this.deps;
    const [route, desired] =
      [...this.compiled.routes].find(
        ([one, found]) => found.kind === kind && getObjectKey(one) === id,
      ) ?? [];
    if (!route || !desired) return;
    const status = routeStatus(route, desired.parents, clock.now());
    if (jsonEqual(status.parents, route.status?.parents ?? [])) return;
    await client.updateStatus<AnyRoute>(
      kind === "HTTPRoute" ? (HttpRoutes as ResourceType<AnyRoute>) : GrpcRoutes,
      { ...route, status },
    );
  }

  private async syncClass(name: string): Promise<void> {
    const found = this.deps.informers.informer(GatewayClasses).lister.get(name);
    if (found?.spec.controllerName !== BUILTIN_GATEWAY_CONTROLLER) return;
    const accepted = found.spec.parametersRef
      ? {
          type: "Accepted",
          status: "False",
          reason: "InvalidParameters",
          message: "parametersRef is not supported",
        }
      : { type: "Accepted", status: "True", reason: "Accepted", message: "" };
    const conditions = mergeConditions(
      found.status?.conditions,
      [accepted],
      found.metadata.generation,
      this.deps.clock.now(),
    );
    if (!jsonEqual(conditions, found.status?.conditions)) {
      await this.deps.client.updateStatus(GatewayClasses, { ...found, status: { conditions } });
    }
  }

  /** Reconciles a Gateway's Service and status, or deletes the Service of a deleted Gateway. */
  private async syncGateway(id: string): Promise<void> {
    const { client, clock, sources } = this.deps;
    const [gateway, desired] =
      [...this.compiled.gateways].find(([one]) => getObjectKey(one) === id) ?? [];
    if (!gateway || !desired) {
      for (const { metadata } of this.services.lister.byIndex(BY_GATEWAY, id)) {
        await client
          .delete(Services, metadata.name, { namespace: metadata.namespace })
          .catch((error) => {
            if (!isNotFound(error)) throw error;
          });
      }
      return;
    }
    const proxy = sources.service(this.proxy);
    const existing = this.findService(gateway);
    const service = proxy && planService(gateway, proxy, existing, this.gatewayServices());
    if (service) {
      await (existing ? client.update(Services, service) : client.create(Services, service));
    }
    const status = gatewayStatus(gateway, desired, publishedAddresses(existing), clock.now());
    if (!jsonEqual(status, gateway.status)) {
      await client.updateStatus(Gateways, { ...gateway, status });
    }
  }
}
