import type { KubeObject } from "@flotilla/api";
import { objectKey } from "../indexer.ts";
import { WatchHub } from "./watch-hub.ts";

/** The stored objects of one kind and their watches. */
export class Collection {
  readonly hub = new WatchHub();
  private readonly objects = new Map<string, KubeObject>();
  private readonly nextVersion: () => number;

  /** @param nextVersion returns the next resourceVersion, which all kinds share */
  constructor(nextVersion: () => number) {
    this.nextVersion = nextVersion;
  }

  get(namespace: string | undefined, name: string): KubeObject | undefined {
    return this.objects.get(objectKey({ name, namespace }));
  }

  all(): KubeObject[] {
    return [...this.objects.values()];
  }

  /**
   * Stores a new object or a new version as JSON, like the real server. Returns what is stored,
   * which must not be changed.
   */
  put(next: KubeObject): KubeObject {
    const object = JSON.parse(JSON.stringify(next)) as KubeObject;
    const key = objectKey(object.metadata);
    const version = this.stamp(object);
    const type = this.objects.has(key) ? "MODIFIED" : "ADDED";
    this.objects.set(key, object);
    this.hub.publish(version, { type, object });
    return object;
  }

  /** Removes an object. Watches show it as it was last. */
  remove(last: KubeObject): void {
    const object = structuredClone(last);
    const version = this.stamp(object);
    this.objects.delete(objectKey(object.metadata));
    this.hub.publish(version, { type: "DELETED", object });
  }

  private stamp(object: KubeObject): number {
    const version = this.nextVersion();
    object.metadata.resourceVersion = String(version);
    return version;
  }
}
