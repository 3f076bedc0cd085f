import {
  Deployments,
  getControllerRef,
  isNotFound,
  isOfType,
  type OwnerReference,
  type Pod,
  ReplicaSets,
  type Stored,
} from "@flotilla/api";
import type { InformerSync } from "@flotilla/client";
import type { Needs } from "../context.ts";
import { Scales } from "../shared/scales.ts";

/** Finds out how many pods the owners of given pods should have in total. */
export class OwnerScales {
  private readonly deployments;
  private readonly replicaSets;
  private readonly scales: Scales;

  constructor(context: Needs<"client" | "informers">) {
    this.deployments = context.informers.informer(Deployments);
    this.replicaSets = context.informers.informer(ReplicaSets);
    this.scales = new Scales(context);
  }

  get informers(): InformerSync[] {
    return [this.deployments, this.replicaSets, this.scales.informer];
  }

  /**
   * Returns the sum of the owners' sizes, and the pods without an owner.
   * @throws Error if an owner's size is unknown
   */
  async expected(pods: Stored<Pod>[]): Promise<{ scale: number; unmanaged: Pod[] }> {
    const unmanaged: Pod[] = [];
    const owners = new Map<string, { pod: Stored<Pod>; owner: OwnerReference }>();
    for (const pod of pods) {
      const owner = getControllerRef(pod);
      if (owner) {
        owners.set(owner.uid, { pod, owner });
      } else {
        unmanaged.push(pod);
      }
    }
    /**
     * Keyed by the uid of the topmost owner, so that a Deployment counts once even if it has
     * several ReplicaSets during a rollout.
     */
    const scales = new Map<string, number>();
    for (const { pod, owner } of owners.values()) {
      const found = await this.findScale(owner, pod.metadata.namespace);
      if (!found) {
        throw new Error(`found no controllers for pod ${JSON.stringify(pod.metadata.name)}`);
      }
      scales.set(found.uid, found.replicas);
    }
    return { scale: [...scales.values()].reduce((sum, replicas) => sum + replicas, 0), unmanaged };
  }

  private async findScale(
    owner: OwnerReference,
    namespace: string,
  ): Promise<{ uid: string; replicas: number } | undefined> {
    const cached = this.findCached(owner, namespace);
    if (cached) {
      return cached.metadata.uid === undefined
        ? undefined
        : { uid: cached.metadata.uid, replicas: cached.spec?.replicas ?? 1 };
    }
    const type = this.scales.findType(owner.apiVersion, owner.kind);
    if (!type) {
      throw new Error(
        `no matches for kind ${JSON.stringify(owner.kind)} in version ${JSON.stringify(owner.apiVersion)}`,
      );
    }
    try {
      const { metadata, spec } = await this.scales.get(type, namespace, owner.name);
      return metadata.uid === owner.uid
        ? { uid: owner.uid, replicas: spec.replicas ?? 0 }
        : undefined;
    } catch (error) {
      if (!isNotFound(error)) throw error;
      if (!(await this.scales.hasNone(type, namespace, owner.name))) return undefined;
      throw new Error(
        `${type.resource}${type.group && `.${type.group}`} does not implement the scale subresource`,
        { cause: error },
      );
    }
  }

  /**
   * Returns the ReplicaSet, or the Deployment above it, from the cache. Most pods have such an
   * owner, so this saves a call.
   */
  private findCached(owner: OwnerReference, namespace: string) {
    if (!isOfType(owner, ReplicaSets)) return undefined;
    const set = this.replicaSets.lister.get(owner.name, namespace);
    if (set?.metadata.uid !== owner.uid) return undefined;
    const parent = getControllerRef(set);
    if (!parent || !isOfType(parent, Deployments)) return set;
    const deployment = this.deployments.lister.get(parent.name, namespace);
    return deployment?.metadata.uid === parent.uid ? deployment : set;
  }
}
