import { isApiError, type KubeObject, type OwnerReference, type ResourceType, type Stored } from "@flotilla/api";
import { deleteOldest } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type Item, itemOf, type OwnerGraph, waitsForDependents } from "./graph.ts";
import type { OwnerState } from "./plan.ts";

/** How many deleted owners are remembered. All instances of a custom kind may be deleted together with it. */
const DELETED_MAX = 10_000;

export interface OwnersPorts {
  readonly client: ApiClient;
  readonly graph: OwnerGraph;
  /** Returns undefined if no such kind is known at present. */
  readonly typeOf: (apiVersion: string, kind: string) => ResourceType<KubeObject> | undefined;
}

/**
 * Finds out whether the owners of objects exist. An owner that the graph doesn't have may still exist, since the caches of two
 * kinds are never equally new. So it only counts as absent if the server says so, or if a watch has reported its deletion.
 */
export class Owners {
  private readonly ports: OwnersPorts;
  /** The uids of deleted owners, each with its namespace. Their kind may be unknown by now, so that the server can't be asked. */
  private readonly deleted = new Set<string>();

  constructor(ports: OwnersPorts) {
    this.ports = ports;
  }

  /** Must be called when a watch has reported the deletion of an owner. */
  wasDeleted({ uid, namespace = "" }: Item): void {
    this.deleted.add(`${uid} ${namespace}`);
    if (this.deleted.size > DELETED_MAX) deleteOldest(this.deleted);
  }

  /** Returns the state of each owner that the object refers to. */
  statesOf(item: Item): Promise<{ ref: OwnerReference; state: OwnerState }[]> {
    return Promise.all(item.owners.map(async (ref) => ({ ref, state: await this.stateOf(item, ref) })));
  }

  private async stateOf(item: Item, ref: OwnerReference): Promise<OwnerState> {
    const known = this.ports.graph.ownerOf(item, ref);
    if (known) return stateOfLiving(known);
    if (this.deleted.has(`${ref.uid} `) || this.deleted.has(`${ref.uid} ${item.namespace ?? ""}`)) return "absent";
    const type = this.ports.typeOf(ref.apiVersion, ref.kind);
    // Nobody can tell whether an object of an unknown kind exists. Nor where a cluster-scoped object has its namespaced owner.
    if (!type || (type.namespaced && item.namespace === undefined)) return "solid";
    const live = await this.read(type, ref.name, type.namespaced ? item.namespace : undefined);
    return live?.metadata.uid === ref.uid ? stateOfLiving(itemOf(type, live)) : "absent";
  }

  /** Returns undefined if the server has no such object. */
  private async read(type: ResourceType<KubeObject>, name: string, namespace: string | undefined): Promise<Stored | undefined> {
    try {
      return await this.ports.client.get(type, name, { namespace });
    } catch (error) {
      // A server that doesn't serve this kind yet, or no longer, also answers NotFound, but doesn't name the object.
      if (isApiError(error, "NotFound") && error.status.details?.name === name) return undefined;
      throw error;
    }
  }
}

const stateOfLiving = (owner: Item): OwnerState => (waitsForDependents(owner) ? "waiting" : "solid");
