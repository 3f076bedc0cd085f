import {
  isApiError,
  type KubeObject,
  type OwnerReference,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { deleteOldest } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type DependencyGraph, type Item, toGraphItem, waitsForDependents } from "./graph.ts";
import type { OwnerState } from "./plan.ts";

/**
 * How many deleted owners are remembered. All instances of a custom kind may be deleted together
 * with it.
 */
const MAX_DELETED = 10_000;

export interface OwnerClassifierDeps {
  readonly client: ApiClient;
  readonly graph: DependencyGraph;
  /** Returns undefined if no such kind is known at present. */
  readonly findType: (apiVersion: string, kind: string) => ResourceType<KubeObject> | undefined;
}

/**
 * Classifies the owners of objects (upstream's classifyReferences). An owner missing from the graph
 * may still exist, since the caches of two kinds are never equally fresh. So it only counts as
 * absent if the API server confirms that, or if a watch has reported its deletion.
 */
export class OwnerClassifier {
  private readonly deps: OwnerClassifierDeps;
  /**
   * The uids of deleted owners, each with its namespace (upstream's absentOwnerCache). Their kind
   * may no longer be served, so they can't be looked up.
   */
  private readonly deleted = new Set<string>();

  constructor(deps: OwnerClassifierDeps) {
    this.deps = deps;
  }

  /**
   * Remembers that an owner is deleted. Must be called when a watch has reported the deletion of an
   * owner.
   */
  wasDeleted({ uid, namespace = "" }: Item): void {
    this.deleted.add(`${uid} ${namespace}`);
    if (this.deleted.size > MAX_DELETED) deleteOldest(this.deleted);
  }

  /** Returns the state of each owner that the object refers to. */
  listStates(item: Item): Promise<{ ref: OwnerReference; state: OwnerState }[]> {
    return Promise.all(
      item.owners.map(async (ref) => ({ ref, state: await this.getState(item, ref) })),
    );
  }

  private async getState(item: Item, ref: OwnerReference): Promise<OwnerState> {
    const known = this.deps.graph.findOwner(item, ref);
    if (known) return stateOfExisting(known);
    if (this.deleted.has(`${ref.uid} `) || this.deleted.has(`${ref.uid} ${item.namespace ?? ""}`)) {
      return "absent";
    }
    const type = this.deps.findType(ref.apiVersion, ref.kind);
    // An owner of an unknown kind cannot be resolved, and neither can the namespaced owner of a
    // cluster-scoped object.
    if (!type || (type.namespaced && item.namespace === undefined)) return "solid";
    const live = await this.read(type, ref.name, type.namespaced ? item.namespace : undefined);
    return live?.metadata.uid === ref.uid ? stateOfExisting(toGraphItem(type, live)) : "absent";
  }

  /** Reads an owner from the API server. Returns undefined if the server has no such object. */
  private async read(
    type: ResourceType<KubeObject>,
    name: string,
    namespace: string | undefined,
  ): Promise<Stored | undefined> {
    try {
      return await this.deps.client.get(type, name, { namespace });
    } catch (error) {
      // A server that doesn't serve this kind yet, or no longer, also returns NotFound, but doesn't
      // name the object.
      if (isApiError(error, "NotFound") && error.status.details?.name === name) return undefined;
      throw error;
    }
  }
}

const stateOfExisting = (owner: Item): OwnerState =>
  waitsForDependents(owner) ? "waiting" : "solid";
