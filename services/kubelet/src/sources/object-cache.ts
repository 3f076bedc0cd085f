import {
  type ConfigMap,
  ConfigMaps,
  type CSIDriver,
  CSIDrivers,
  isNotFound,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  type ResourceType,
  type Secret,
  Secrets,
  type VolumeAttachment,
  VolumeAttachments,
} from "@flotilla/api";
import { type Clock, raceTimeout } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

/** How long a result is cached. It is short, because a container that restarts must see a change. */
const TTL_MS = 500;
/**
 * How long to wait for the API server if a stale object is cached. It is short, because containers
 * must restart without the API server.
 */
const STALE_FALLBACK_TIMEOUT_MS = 1_000;
const MAX_ENTRIES = 2_000;

interface Entry {
  namespace: string | undefined;
  atMs: number;
  result: Promise<unknown>;
  /** The last version of the object. Undefined if it has never been found. */
  last?: { object: unknown };
}

/**
 * Reads ConfigMaps, Secrets, claims and other objects that pods need. Near-simultaneous calls share
 * one request. The last version of each object is kept as a fallback while the API server is
 * unavailable.
 */
export class ObjectCache {
  private readonly client: ApiClient;
  private readonly clock: Clock;
  private readonly entries = new Map<string, Entry>();

  constructor(client: ApiClient, clock: Clock) {
    this.client = client;
    this.clock = clock;
  }

  configMap = (namespace: string, name: string): Promise<ConfigMap | undefined> =>
    this.get(ConfigMaps, namespace, name);
  secret = (namespace: string, name: string): Promise<Secret | undefined> =>
    this.get(Secrets, namespace, name);
  claim = (namespace: string, name: string): Promise<PersistentVolumeClaim | undefined> =>
    this.get(PersistentVolumeClaims, namespace, name);
  csiDriver = (name: string): Promise<CSIDriver | undefined> =>
    this.get(CSIDrivers, undefined, name);
  attachment = (name: string): Promise<VolumeAttachment | undefined> =>
    this.get(VolumeAttachments, undefined, name);
  volume = (name: string): Promise<PersistentVolume | undefined> =>
    this.get(PersistentVolumes, undefined, name);

  /**
   * Makes the next call for each object of a namespace ask the API server. A new pod must see what
   * was changed before it was created (upstream: `objectStore.AddReference`).
   */
  expire(namespace: string | undefined): void {
    for (const entry of this.entries.values()) {
      if (entry.namespace === namespace) entry.atMs = Number.NEGATIVE_INFINITY;
    }
  }

  private get<T>(
    type: ResourceType<T>,
    namespace: string | undefined,
    name: string,
  ): Promise<T | undefined> {
    const key = `${type.resource}/${namespace}/${name}`;
    const atMs = this.clock.monotonic();
    const known = this.entries.get(key);
    if (known && atMs - known.atMs < TTL_MS) return known.result as Promise<T | undefined>;
    const entry: Entry = { namespace, atMs, last: known?.last, result: Promise.resolve() };
    const result = this.fetch(entry, type, namespace, name);
    entry.result = result;
    this.entries.delete(key); // the map is sorted by age, so the entry moves to its end
    this.entries.set(key, entry);
    for (const oldest of this.entries.keys()) {
      if (this.entries.size <= MAX_ENTRIES) break;
      this.entries.delete(oldest);
    }
    return result;
  }

  private async fetch<T>(
    entry: Entry,
    type: ResourceType<T>,
    namespace: string | undefined,
    name: string,
  ): Promise<T | undefined> {
    const last = entry.last as { object: T } | undefined;
    const fetched = this.client.get(type, name, { namespace }).then(
      (object) => {
        entry.last = { object };
        return object;
      },
      (error) => {
        entry.atMs = Number.NEGATIVE_INFINITY; // the next call retries
        if (isNotFound(error)) {
          entry.last = undefined;
          return undefined;
        }
        if (last) return last.object;
        throw error;
      },
    );
    if (!last) return fetched;
    return raceTimeout(this.clock, STALE_FALLBACK_TIMEOUT_MS, fetched, () => last.object);
  }
}
