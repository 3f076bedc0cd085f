import { isNotFound, jsonEqual, type KubeObject } from "@flotilla/api";
import { addressAt, getIpFamily, type IpRange, raceTimeout } from "@flotilla/base";
import { Reconciler } from "@flotilla/controller";
import type { SyncedServerContext } from "../registry/context.ts";
import { ensure } from "../registry/ensure.ts";
import { modifyStored } from "../registry/modify-stored.ts";
import { repeat } from "../registry/repeat.ts";
import { cachedEvents, cachedObjects } from "../storage/cached.ts";
import { getCache, getStorageKey, resourcePrefix } from "../storage/keys.ts";
import { ensureServiceRange } from "./service-range.ts";

const LEASES = "masterleases";
/**
 * The fraction of its TTL after which the lease is renewed. Upstream renews its lease of 15 s every
 * 10 s.
 */
const REFRESH_FRACTION = 2 / 3;
/**
 * How often the Service is checked, as in upstream. After `kubectl delete all --all`, it is missing
 * for no longer than this.
 */
const ENSURE_MS = 10_000;
const MAX_LEAVE_MS = 1_000;
const NAME = "kubernetes";
const NAMESPACE = "default";
const LABELS = { component: "apiserver", provider: "kubernetes" };

export interface Advertised {
  address: string;
  port: number;
  /** Makes the Service a NodePort. As upstream, it only applies when the Service is created. */
  nodePort?: number | undefined;
  /** The service CIDRs. The first address of the first CIDR belongs to the Service `kubernetes`. */
  serviceRanges: readonly IpRange[];
  /** Time after which the lease of a killed server expires. */
  leaseTtlSeconds: number;
}

/**
 * Maintains the Service `kubernetes`, whose endpoints are the addresses of all running API servers.
 * Each server has a key with a lease in etcd, and every server writes the same endpoints from these
 * keys.
 */
export class KubernetesService {
  private readonly ctx: SyncedServerContext;
  private readonly advertised: Advertised;
  private lease: string | undefined;
  private loops: Reconciler[] = [];

  constructor(ctx: SyncedServerContext, advertised: Advertised) {
    this.ctx = ctx;
    this.advertised = advertised;
  }

  /**
   * Resolves when the Service exists and this server is registered. Both are maintained until the
   * signal aborts.
   */
  async start(signal: AbortSignal): Promise<void> {
    const { ctx } = this;
    await this.ensureService();
    await this.refresh();

    const refreshMs = Math.round(this.advertised.leaseTtlSeconds * 1000 * REFRESH_FRACTION);
    const endpoints = new Reconciler(ctx, {
      name: "kubernetes-endpoints",
      reconcile: async () => {
        await this.writeEndpoints();
        // As upstream, an expired lease or a user's change is only noticed in the next period.
        return { requeueAfterMs: Math.min(refreshMs, ENSURE_MS) };
      },
    });
    endpoints.watch(cachedEvents(ctx.store, "masterleases"), () => NAME, { on: ["add", "update"] });
    endpoints.start(signal);

    this.loops = [
      endpoints,
      repeat(ctx, signal, {
        name: "apiserver-lease",
        periodMs: refreshMs,
        work: () => this.refresh(),
      }),
      repeat(ctx, signal, {
        name: "kubernetes-service",
        periodMs: ENSURE_MS,
        work: () => this.ensureService(),
      }),
    ];
  }

  /**
   * Removes this server's address, so that no more clients connect to it. The signal of `start`
   * must have been aborted before.
   */
  async leave(): Promise<void> {
    const { store, clock, log } = this.ctx;
    const leave = async () => {
      await Promise.all(this.loops.map((loop) => loop.stopped()));
      const entry = store.cache(LEASES).get(this.key);
      if (!entry) return;
      await store.remove(entry.key, entry.revision);
      await store.waitUntilFresh();
      await this.writeEndpoints();
    };
    const left = leave().catch((error: Error) =>
      log.warn("could not leave the kubernetes endpoints", { error: error.message }),
    );
    await raceTimeout(clock, MAX_LEAVE_MS, left);
  }

  private get key(): string {
    return resourcePrefix(LEASES) + this.advertised.address;
  }

  private async refresh(): Promise<void> {
    if (this.lease !== undefined && (await this.ctx.store.keepAlive(this.lease)) > 0) return;
    await this.register();
  }

  private async register(): Promise<void> {
    const { store } = this.ctx;
    const lease = await store.grantLease(this.advertised.leaseTtlSeconds);
    const value = Buffer.from(
      JSON.stringify({
        kind: "Endpoints",
        apiVersion: "v1",
        metadata: { name: this.advertised.address },
        subsets: [{ addresses: [{ ip: this.advertised.address }] }],
      }),
    );
    const current = await store.read(this.key);
    const result = await store.swap(this.key, current?.revision ?? 0, value, lease);
    if (result.ok) this.lease = lease;
  }

  private async ensureService(): Promise<void> {
    await ensureServiceRange(this.ctx, this.advertised.serviceRanges);
    const definition = this.ctx.definitions.get("", "v1", "services");
    if (getCache(this.ctx, definition).get(getStorageKey(definition, NAMESPACE, NAME))) return;

    const { port: targetPort, nodePort } = this.advertised;
    const object: KubeObject = {
      kind: "Service",
      apiVersion: "v1",
      metadata: { name: NAME, namespace: NAMESPACE, labels: LABELS },
      spec: {
        clusterIP: addressAt(this.advertised.serviceRanges[0]!, 1),
        ports: [
          { name: "https", protocol: "TCP", port: 443, targetPort, ...(nodePort && { nodePort }) },
        ],
        sessionAffinity: "None",
        ...(nodePort
          ? { type: "NodePort", externalTrafficPolicy: "Cluster" }
          : { type: "ClusterIP" }),
        internalTrafficPolicy: "Cluster",
      },
      status: { loadBalancer: {} },
    };
    await ensure(this.ctx, definition, NAMESPACE, object);
  }

  private async writeEndpoints(): Promise<void> {
    const addresses = cachedObjects(this.ctx.store, LEASES).map(({ metadata }) => metadata.name);
    const ports = [{ name: "https", port: this.advertised.port, protocol: "TCP" }];
    const endpoints = {
      kind: "Endpoints",
      apiVersion: "v1",
      subsets:
        addresses.length === 0 ? [] : [{ addresses: addresses.map((ip) => ({ ip })), ports }],
    };
    await this.write("", "endpoints", {
      ...endpoints,
      metadata: { labels: { "endpointslice.kubernetes.io/skip-mirror": "true" } },
    });
    const slice = {
      kind: "EndpointSlice",
      apiVersion: "discovery.k8s.io/v1",
      addressType: getIpFamily(this.advertised.address),
      endpoints: addresses.map((ip) => ({ addresses: [ip], conditions: { ready: true } })),
      ports,
    };
    await this.write("discovery.k8s.io", "endpointslices", {
      ...slice,
      metadata: { labels: { "kubernetes.io/service-name": NAME } },
    });
  }

  private async write(group: string, resource: string, object: KubeObject): Promise<void> {
    const definition = this.ctx.definitions.get(group, "v1", resource);
    const { metadata, ...content } = object;
    const change = (current: KubeObject) => {
      const next = {
        ...current,
        ...content,
        metadata: {
          ...current.metadata,
          labels: { ...current.metadata.labels, ...metadata.labels },
        },
      };
      return jsonEqual(next, current) ? undefined : next;
    };
    try {
      await modifyStored(this.ctx, definition, NAMESPACE, NAME, change);
    } catch (error) {
      if (!isNotFound(error)) throw error;
      const created = await ensure(this.ctx, definition, NAMESPACE, {
        ...object,
        metadata: { ...metadata, name: NAME, namespace: NAMESPACE },
      });
      if (!created) await modifyStored(this.ctx, definition, NAMESPACE, NAME, change);
    }
  }
}
