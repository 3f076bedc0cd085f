import {
  type KubeObject,
  type LabelSelector,
  labelSelectorMatcher,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import { adoptPatch, controllerRef, planClaims, releasePatch } from "@flotilla/controller";

type Meta = { metadata: KubeObject["metadata"] };

/** Adds a change of the finalizers to a patch that adopts or releases an object. */
const withFinalizer = (patch: object, finalizers: object): object => {
  const { metadata } = patch as Meta;
  return { ...patch, metadata: { ...metadata, ...finalizers } };
};

/**
 * Adopts and releases objects as `planClaims` decides, and returns those that are owned afterwards.
 * Before it adopts any, it checks with the API server that the owner still exists, since the cache
 * may be stale.
 */
export async function claim<O extends Meta, T extends Meta>(
  deps: { client: ApiClient },
  ownerType: ResourceType<O>,
  owner: Stored<O>,
  selector: LabelSelector | undefined,
  type: ResourceType<T>,
  candidates: Stored<T>[],
  finalizer?: string,
): Promise<Stored<T>[]> {
  const { client } = deps;
  const matcher = labelSelectorMatcher(selector);
  const claims = planClaims(owner, (labels) => matcher.matches(labels), candidates);
  const { namespace, uid } = owner.metadata;

  for (const object of claims.release) {
    const patch = releasePatch(object, uid);
    const body = finalizer
      ? withFinalizer(patch, { "$deleteFromPrimitiveList/finalizers": [finalizer] })
      : patch;
    await client.patch(type, object.metadata.name, { type: "strategic", body }, { namespace });
  }
  if (claims.adopt.length === 0) return claims.owned;

  const fresh = await client.get(ownerType, owner.metadata.name, { namespace });
  if (fresh.metadata.uid !== uid || fresh.metadata.deletionTimestamp !== undefined) {
    return claims.owned;
  }

  const adopted: Stored<T>[] = [];
  for (const object of claims.adopt) {
    const patch = adoptPatch(object, controllerRef(ownerType, owner));
    const body = finalizer ? withFinalizer(patch, { finalizers: [finalizer] }) : patch;
    adopted.push(
      await client.patch(type, object.metadata.name, { type: "strategic", body }, { namespace }),
    );
  }
  return [...claims.owned, ...adopted];
}
