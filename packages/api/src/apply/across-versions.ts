/**
 * Applies and updates of an object whose managers wrote in other versions of its kind. A manager's fields have the names of its own
 * version, and only objects can be converted, not sets of fields. So the object before and after the write is converted into each of
 * these versions and compared there. That may need a webhook, which is why these functions return promises.
 *
 * Managers of a version that the kind no longer has lose their entries, since nobody can tell which fields they mean.
 */
import { groupBy } from "@flotilla/base";
import { groupVersion } from "../decode.ts";
import type { ApplyRequest, Decoded, KindVersions, ManagedWrite, ResourceDefinition } from "../definition.ts";
import { errorWithoutReason, isApiError } from "../status.ts";
import type { KubeObject } from "../types.ts";
import { type Comparison, compare } from "./compare.ts";
import { difference, type FieldSet, isEmptySet, union } from "./field-set.ts";
import { changesWithin, type Draft, finishApply, managersGiven, startApply, trackManagedFields, withoutManagers } from "./index.ts";
import { fieldsOfAll, type ManagerEntry, writeManagers } from "./managers.ts";
import { hasPartOwners, withWholeOwners } from "./now-atomic.ts";
import { withOwned, withoutAbandoned, withoutApplied } from "./prune.ts";

/**
 * Returns whether a write needs the functions of this file, because one of the objects has a manager of another version, or one whose
 * fields belong to an earlier schema.
 */
export function spansVersions(def: ResourceDefinition, obj: KubeObject, old?: KubeObject): boolean {
  return def.versions !== undefined && (hasForeignManagers(def, obj) || (old !== undefined && hasForeignManagers(def, old)));
}

function hasForeignManagers({ group, version, versions }: ResourceDefinition, obj: KubeObject): boolean {
  const own = groupVersion(group, version);
  if (obj.metadata.managedFields?.some(({ apiVersion }) => apiVersion !== own)) return true;
  return versions?.mayHaveChanged === true && hasPartOwners(versions, obj);
}

/** Does what `trackManagedFields` does. If the object can't be converted, the write still succeeds, but without any managers. */
export async function trackAcrossVersions(
  def: ResourceDefinition,
  obj: KubeObject,
  stored: KubeObject | undefined,
  write: ManagedWrite,
): Promise<void> {
  const old = stored && withWholeOwners(def.versions!, stored);
  Object.assign(obj.metadata, withWholeOwners(def.versions!, obj).metadata);
  try {
    const before = await inVersionsOf(def, managersGiven(obj, old, write.subresource), old && withoutManagers(old));
    trackManagedFields(def, obj, old, write, await changesSince(def, before, withoutManagers(obj), write.subresource));
  } catch (error) {
    if (!isApiError(error)) throw error;
    writeManagers(obj, []);
  }
}

/**
 * Does what `applyServerSide` does.
 * @throws ApiError also if the object can't be converted
 */
export async function applyAcrossVersions(def: ResourceDefinition, live: KubeObject, request: ApplyRequest): Promise<Decoded> {
  const draft = startApply(def, withWholeOwners(def.versions!, live), request);
  const before = await inVersionsOf(def, draft.others, draft.stored);
  const merged = await explained("failed to prune fields", pruned(def.versions!, draft));
  return finishApply(draft, merged, await changesSince(def, before, merged, request.subresource));
}

/** Converts the object into each other version that one of the managers used. Without an object, each version gets an empty one. */
async function inVersionsOf(
  { group, version, versions }: ResourceDefinition,
  managers: readonly ManagerEntry[],
  obj: KubeObject | undefined,
): Promise<Map<string, KubeObject>> {
  const converted = new Map<string, KubeObject>();
  for (const apiVersion of new Set(managers.map((entry) => entry.apiVersion))) {
    if (apiVersion === groupVersion(group, version) || !versions?.find(apiVersion)) continue;
    converted.set(apiVersion, obj ? await convert(versions, obj, apiVersion) : { metadata: {} });
  }
  return converted;
}

/** Compares the new object with the old one in each version of `before`. */
async function changesSince(
  def: ResourceDefinition,
  before: ReadonlyMap<string, KubeObject>,
  obj: KubeObject,
  subresource: string | undefined,
): Promise<Map<string, Comparison>> {
  const changes = new Map<string, Comparison>();
  for (const [apiVersion, old] of before) {
    const now = await explained("failed to convert new object", convert(def.versions!, obj, apiVersion));
    changes.set(apiVersion, changesWithin(def, subresource, compare(def.versions!.find(apiVersion)!.shape, old, now)));
  }
  return changes;
}

/** Takes the steps of prune.ts. The first and the last happen in the version of the manager's last apply. */
async function pruned(versions: KindVersions, draft: Draft): Promise<KubeObject> {
  const { id, last, given, merged } = draft;
  const shape = last && versions.find(last.apiVersion)?.shape;
  if (!last || !shape) return merged;
  // Most applies leave nothing out, and then the webhook needn't be asked.
  if (last.apiVersion === id.apiVersion && isEmptySet(difference(last.fieldsV1, given))) return merged;
  const whole = await explained("failed to convert merged object to last applied version", convert(versions, merged, last.apiVersion));
  const bare = identified(withoutApplied(shape, whole, last.fieldsV1), whole);
  const owned = await explained("failed add back owned items", withAllOwned(versions, whole, bare, ownedByVersion(draft)));
  const failure = "failed add back dangling items: failed to convert pruned object to last applied version";
  const left = await explained(failure, convert(versions, owned, last.apiVersion));
  return convert(versions, identified(withoutAbandoned(shape, whole, left, last.fieldsV1), whole), id.apiVersion);
}

/** Returns the fields that have an owner after the apply. */
function ownedByVersion({ id, others, given }: Draft): Map<string, FieldSet> {
  const groups = groupBy(others, ({ apiVersion }) => apiVersion);
  const owned = new Map([...groups].map(([apiVersion, entries]) => [apiVersion, fieldsOfAll(entries)]));
  return owned.set(id.apiVersion, union(owned.get(id.apiVersion) ?? {}, given));
}

/**
 * Brings the owned fields of `whole` back into `bare`, in one version after the other. The version of these objects comes first, so that
 * a webhook gets as complete an object as possible.
 */
async function withAllOwned(
  versions: KindVersions,
  whole: KubeObject,
  bare: KubeObject,
  owned: ReadonlyMap<string, FieldSet>,
): Promise<KubeObject> {
  let left = bare;
  for (const apiVersion of new Set([whole.apiVersion!, ...owned.keys()])) {
    const [version, fields] = [versions.find(apiVersion), owned.get(apiVersion)];
    if (!version || !fields) continue;
    const all = await explained(`failed to convert merged object at version ${apiVersion}`, convert(versions, whole, apiVersion));
    const part = await explained(`failed to convert pruned object at version ${apiVersion}`, convert(versions, left, apiVersion));
    left = identified(withOwned(version.shape, all, part, fields), all);
  }
  return left;
}

/** Pruning may remove the whole metadata for a while, but a webhook must know which object it converts. */
function identified(part: unknown, { apiVersion, kind, metadata: { name, namespace, uid } }: KubeObject): KubeObject {
  const obj = part as KubeObject;
  return { ...obj, apiVersion, kind, metadata: { name, ...(namespace ? { namespace } : {}), uid, ...obj.metadata } };
}

async function convert(versions: KindVersions, obj: KubeObject, apiVersion: string): Promise<KubeObject> {
  return obj.apiVersion === apiVersion ? obj : versions.convert(obj, apiVersion);
}

/** Says in the error of a failed conversion for which step it was needed. */
function explained<T>(step: string, work: Promise<T>): Promise<T> {
  return work.catch((error) => {
    throw isApiError(error) ? errorWithoutReason(`${step}: ${error.message}`) : error;
  });
}
