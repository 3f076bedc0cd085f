import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  ConfigMaps,
  isApiError,
  type KubeObject,
  type OwnerReference,
  PersistentVolumes,
  ReplicaSets,
  type ResourceType,
  Secrets,
} from "@flotilla/api";
import { type Random, randomInt, seededRandom } from "@flotilla/base";
import { controllerRef } from "@flotilla/controller";
import { startControllers } from "../testing/controllers.ts";
import { startGarbageCollector } from "./controller.ts";
import { FOREGROUND, ORPHAN } from "./graph.ts";

const TYPES = [ConfigMaps, Secrets, ReplicaSets, PersistentVolumes] as ResourceType<any>[];
const NAMESPACES = ["default", "default", "default", "other"] as const;
const HOLD = "example.com/hold";

/**
 * Simulates random events for objects that own each other, in trees and in cycles. They are created
 * (some after their owner's deletion), change owners, have finalizers, and are deleted with each of
 * the three policies. Some references have a wrong name, or point into another namespace. Meanwhile
 * the API server rejects calls or closes watches, and for a while there is a second manager.
 * - Safety: no object is collected that has an existing owner, no owner, or an owner that was
 *   deleted with "Orphan". Neither is a cluster-scoped object with a namespaced owner, which cannot
 *   be resolved. An owner that waits for its dependents is deleted after them.
 * - Liveness, once faults stop: no garbage is left.
 */
function setUp(random: Random) {
  const c = startControllers([startGarbageCollector]);
  const pick = <T>(...options: T[]): T => options[randomInt(random, options.length)]!;
  const all = () =>
    TYPES.flatMap((type) =>
      c.api.all<KubeObject>(type).map((object) => ({ type, object, uid: object.metadata.uid! })),
    );
  type Found = ReturnType<typeof all>[number];
  const refersTo = (uid: string) => (other: Found) =>
    other.object.metadata.ownerReferences?.find((ref) => ref.uid === uid);
  const find = (resource: string, name?: string) =>
    all().find(({ type, object }) => type.resource === resource && object.metadata.name === name);
  /** Whether the reference names its owner correctly, as far as the object can refer to it. */
  const isRight = (object: KubeObject, ref: OwnerReference, owner: KubeObject | undefined) =>
    owner?.metadata.name === ref.name &&
    (owner.metadata.namespace ?? object.metadata.namespace) === object.metadata.namespace;
  const isUnresolvable = (object: KubeObject, ref: OwnerReference) =>
    object.metadata.namespace === undefined &&
    TYPES.find((type) => type.kind === ref.kind)!.namespaced;
  /**
   * Owners that no longer have to wait for their dependents. The collector may just be deleting one
   * that didn't block its owner.
   */
  const released = new Set<string>();
  const waits = ({ metadata }: KubeObject) =>
    metadata.deletionTimestamp !== undefined &&
    (metadata.finalizers?.includes(FOREGROUND) || released.has(metadata.uid!));

  /**
   * Invariant violations. They are recorded because an error thrown here would only make the
   * collector retry.
   */
  const violations: string[] = [];
  /** The dependents that each owner had when it was deleted with the policy "Orphan". */
  const orphans = new Map<string, Set<string>>();
  let byUser = false;
  // The real server has no such path either.
  c.api.react("get", "*", ({ resource, namespace }) => {
    if (namespace === undefined && TYPES.find((type) => type.resource === resource)?.namespaced) {
      throw apiError("NotFound", "no such path");
    }
  });
  c.api.react("delete", "*", ({ resource, name, body }) => {
    const found = find(resource, name);
    // The server rejects this deletion itself, since it is based on an older version.
    if (
      byUser ||
      !found ||
      found.object.metadata.resourceVersion !== body.preconditions?.resourceVersion
    ) {
      return undefined;
    }
    const owners = found.object.metadata.ownerReferences ?? [];
    if (owners.length === 0) violations.push(`deleted ${name}, which nobody owned`);
    for (const ref of owners) {
      const owner = all().find(({ uid }) => uid === ref.uid)?.object;
      if (owner && isRight(found.object, ref, owner) && !waits(owner)) {
        violations.push(`deleted ${name}, whose owner ${ref.name} exists`);
      }
      if (isUnresolvable(found.object, ref)) {
        violations.push(`deleted ${name}, whose owner ${ref.name} can't be found`);
      }
      if (orphans.get(ref.uid)?.has(found.uid)) {
        violations.push(`deleted ${name}, which ${ref.name} should have orphaned`);
      }
    }
    return undefined;
  });
  c.api.react("patch", "*", ({ resource, name, body }) => {
    const found = find(resource, name);
    const next = body.metadata?.finalizers as string[] | undefined;
    if (
      byUser ||
      !found ||
      !next ||
      found.object.metadata.resourceVersion !== body.metadata.resourceVersion
    ) {
      return undefined;
    }
    const drops = (finalizer: string) =>
      found.object.metadata.finalizers?.includes(finalizer) && !next.includes(finalizer);
    const dependents = all().filter(refersTo(found.uid));
    if (drops(ORPHAN) && dependents.length > 0) {
      violations.push(`${name} was deleted before its dependents were orphaned`);
    }
    const blocks = (dependent: Found) => {
      const ref = refersTo(found.uid)(dependent)!;
      return ref.blockOwnerDeletion && isRight(dependent.object, ref, found.object);
    };
    if (drops(FOREGROUND) && dependents.some(blocks)) {
      violations.push(`${name} was deleted before its dependents`);
    }
    if (drops(FOREGROUND)) released.add(found.uid);
    return undefined;
  });

  /** Makes a call as a user. Injected errors may affect it, too. */
  const asUser = async (call: () => Promise<unknown>) => {
    byUser = true;
    const called = call();
    byUser = false;
    await called.catch((error) => {
      if (!isApiError(error)) throw error;
    });
  };
  const patch = ({ type, object }: Found, metadata: object) =>
    asUser(() =>
      c.api.patch(
        type,
        object.metadata.name!,
        { type: "merge", body: { metadata } },
        { namespace: object.metadata.namespace },
      ),
    );
  /** All references ever created, including those to deleted owners. */
  const known: { type: ResourceType<any>; ref: OwnerReference }[] = [];
  const refsFor = (type: ResourceType<any>, count: number) => {
    const possible = known.filter(
      (owner) => type.namespaced || !owner.type.namespaced || random.next() < 0.1,
    );
    const recent = possible.slice(-12);
    const refs = Array.from({ length: recent.length && count }, () => {
      const { ref } = pick(...recent);
      return {
        ...ref,
        name: random.next() < 0.05 ? "wrong" : ref.name,
        controller: false,
        blockOwnerDeletion: pick(true, false),
      };
    });
    return [...new Map(refs.map((ref) => [ref.uid, ref])).values()];
  };
  let createdCount = 0;
  const create = async () => {
    const type = pick(...TYPES);
    const metadata = {
      name: `o${createdCount++}`,
      namespace: type.namespaced ? pick(...NAMESPACES) : undefined,
      ownerReferences: refsFor(type, pick(0, 1, 1, 2, 3)),
    };
    await asUser(() => c.api.create(type, { metadata }));
    const [object] = c.api
      .all(type)
      .filter((one: KubeObject) => one.metadata.name === metadata.name);
    if (object) known.push({ type, ref: controllerRef(type, object) });
  };
  const any = () => pick(...all());
  const remove = async (
    propagationPolicy: "Foreground" | "Background" | "Orphan",
    target = any(),
  ) => {
    if (!target) return;
    const { type, object, uid } = target;
    const dependents = all().filter((other) => {
      const ref = refersTo(uid)(other);
      return ref && isRight(other.object, ref, object);
    });
    await asUser(() =>
      c.api.delete(type, object.metadata.name!, {
        namespace: object.metadata.namespace,
        propagationPolicy,
      }),
    );
    const marked = find(type.resource, object.metadata.name)?.object.metadata;
    if (!object.metadata.deletionTimestamp && marked?.finalizers?.includes(ORPHAN)) {
      orphans.set(uid, new Set(dependents.map((d) => d.uid)));
    }
  };
  const rejections: (() => void)[] = [];
  const refuse = (verb: "get" | "patch" | "delete" | "watch", resource: string) => {
    let left = pick(1, 3);
    const stop = c.api.react(verb, resource, () => {
      // Conflicts are left out: the server only returns them after a change, about which the
      // collector gets an event.
      if (left-- > 0) throw apiError(pick("ServiceUnavailable", "Forbidden"), "not now");
      stop();
      return undefined;
    });
    rejections.push(stop);
  };
  const steps: Record<string, () => unknown> = {
    create,
    foreground: () => remove("Foreground"),
    background: () => remove("Background"),
    orphan: () => remove("Orphan"),
    own: async () => {
      const found = any();
      if (!found) return;
      await patch(found, { ownerReferences: refsFor(found.type, pick(1, 2)) });
      // The object has been given to an owner again, so it may be collected with it.
      for (const dependents of orphans.values()) dependents.delete(found.uid);
    },
    "add finalizer": async () => {
      const found = any();
      if (found) {
        await patch(found, {
          finalizers: [...new Set(found.object.metadata.finalizers).add(HOLD)],
        });
      }
    },
    "remove finalizers": () => removeFinalizers(),
    cycle: async () => {
      const one = any();
      const other = any();
      if (one.object.metadata.namespace !== other.object.metadata.namespace) return;
      await patch(one, { ownerReferences: [controllerRef(other.type, other.object)] });
      await patch(other, { ownerReferences: [controllerRef(one.type, one.object)] });
      await remove("Foreground", one);
    },
    refuse: () => refuse(pick("get", "patch", "delete"), pick(...TYPES).resource),
    /**
     * Closes all watches. One of them is rejected at first, so that its events arrive later than
     * those of the others.
     */
    drop: async () => {
      await c.run(100);
      refuse("watch", pick(...TYPES).resource);
      c.api.disconnectWatches();
      // Either delete an owner or create dependents, not both at once. The collector cannot release
      // dependents that it has not seen yet, and neither can upstream's.
      const owners = all().filter(({ uid }) => all().some(refersTo(uid)));
      if (owners.length > 0 && pick(true, false)) {
        return remove(pick("Orphan", "Background"), pick(...owners));
      }
      for (let i = 0; i < 3; i++) await create();
    },
    second: async () => {
      const other = startControllers([startGarbageCollector], {}, c);
      await c.run(pick(100, 2_000));
      other.stop.abort();
    },
  };
  const removeFinalizers = async () => {
    for (const found of all().filter(({ object }) => object.metadata.finalizers?.includes(HOLD))) {
      await patch(found, {
        finalizers: found.object.metadata.finalizers!.filter((name) => name !== HOLD),
      });
    }
  };
  const step = async () => {
    while (all().length < 8) await create();
    await steps[pick(...Object.keys(steps))]!();
    await c.run(2_000);
  };
  const stopFaults = () => rejections.forEach((stop) => void stop());
  /**
   * Returns the references that should have been removed together with their object, or without it.
   */
  const dangling = ({ object }: Found) =>
    (object.metadata.ownerReferences ?? []).filter((ref) => {
      const owner = all().find(({ uid }) => uid === ref.uid)?.object;
      return !isUnresolvable(object, ref) && !isRight(object, ref, owner);
    });
  return { ...c, all, violations, step, removeFinalizers, stopFaults, dangling };
}

for (let seed = 1; seed <= 12; seed++) {
  test(`the garbage collector deletes all garbage and nothing else, seed ${seed}`, async () => {
    const w = setUp(seededRandom(seed));
    await w.run(500);
    for (let i = 0; i < 40; i++) {
      await w.step();
      assert.deepEqual(w.violations, [], `step ${i}`);
    }
    w.stopFaults();
    await w.removeFinalizers();
    await w.run(60_000);
    assert.deepEqual(w.violations, []);
    for (const found of w.all()) {
      const { name, deletionTimestamp } = found.object.metadata;
      assert.equal(deletionTimestamp, undefined, `${name} is still being deleted`);
      assert.deepEqual(w.dangling(found), [], `${name} refers to owners that don't exist`);
    }
    w.stop.abort();
  });
}
