/**
 * Applies and updates for an object whose field managers wrote in other API versions. A manager's
 * field set uses the field names of its own version, and only objects can be converted, not field
 * sets. So the old and new objects are converted to each of those versions and compared there.
 * Conversion may call a webhook, so these functions are async.
 *
 * Entries of versions that no longer exist are dropped, since their field sets can't be
 * interpreted.
 */
import { groupVersion } from "../decode.ts";
import type {
  ApplyRequest,
  Decoded,
  KindVersions,
  ManagedWrite,
  ResourceDefinition,
} from "../definition.ts";
import { errorWithoutReason, isApiError } from "../status.ts";
import type { KubeObject } from "../types.ts";
import { type Comparison, compare } from "./compare.ts";
import { difference, type FieldSet, isEmptySet, union } from "./field-set.ts";
import {
  changesWithin,
  type Draft,
  finishApply,
  managersGiven,
  startApply,
  trackInSteps,
  withoutManagers,
} from "./index.ts";
import { fieldsOfAll, type ManagerEntry, writeManagers } from "./managers.ts";
import { withOwned, withoutAbandoned, withoutApplied } from "./prune.ts";
import { hasOwnersInsideAtomic, withAtomicOwners } from "./reconcile-schema.ts";
import { type Pause, runWithPauses } from "./steps.ts";

type VersionedDefinition = ResourceDefinition & { readonly versions: KindVersions };

/**
 * Returns whether a write needs the multi-version path: one of the objects has a manager of another
 * version, or one whose fields predate a schema change.
 */
export function spansVersions(
  def: ResourceDefinition,
  obj: KubeObject,
  old?: KubeObject,
): def is VersionedDefinition {
  return (
    def.versions !== undefined &&
    (hasForeignManagers(def, obj) || (old !== undefined && hasForeignManagers(def, old)))
  );
}

function hasForeignManagers(
  { group, version, versions }: ResourceDefinition,
  obj: KubeObject,
): boolean {
  const ownVersion = groupVersion(group, version);
  if (obj.metadata.managedFields?.some(({ apiVersion }) => apiVersion !== ownVersion)) return true;
  return versions?.mayHaveChanged === true && hasOwnersInsideAtomic(versions, obj);
}

/**
 * Updates managedFields as `trackManagedFields` does, for a kind with several versions. If
 * conversion fails, the write still succeeds, but managedFields is cleared.
 */
export async function trackAcrossVersions(
  def: VersionedDefinition,
  obj: KubeObject,
  stored: KubeObject | undefined,
  write: ManagedWrite,
  pause: Pause,
): Promise<void> {
  const old = stored && withAtomicOwners(def.versions, stored);
  Object.assign(obj.metadata, withAtomicOwners(def.versions, obj).metadata);
  try {
    const before = await convertToManagerVersions(
      def,
      managersGiven(obj, old, write.subresource),
      old && withoutManagers(old),
    );
    const changes = await changesSince(def, before, withoutManagers(obj), write.subresource, pause);
    await runWithPauses(trackInSteps(def, obj, old, write, changes), pause);
  } catch (error) {
    if (!isApiError(error)) throw error;
    writeManagers(obj, []);
  }
}

/**
 * Applies a configuration as `applyServerSide` does, for a kind with several versions.
 * @throws ApiError also if the object can't be converted
 */
export async function applyAcrossVersions(
  def: VersionedDefinition,
  live: KubeObject,
  request: ApplyRequest,
  pause: Pause,
): Promise<Decoded> {
  const reconciled = withAtomicOwners(def.versions, live);
  const draft = await runWithPauses(startApply(def, reconciled, request), pause);
  const before = await convertToManagerVersions(def, draft.others, draft.stored);
  const merged = await wrapError("failed to prune fields", pruned(def.versions, draft, pause));
  const changes = await changesSince(def, before, merged, request.subresource, pause);
  return runWithPauses(finishApply(draft, merged, changes), pause);
}

/**
 * Converts the object into each other version that one of the managers used. Without an object,
 * each version gets an empty one.
 */
async function convertToManagerVersions(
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
  def: VersionedDefinition,
  before: ReadonlyMap<string, KubeObject>,
  obj: KubeObject,
  subresource: string | undefined,
  pause: Pause,
): Promise<Map<string, Comparison>> {
  const changes = new Map<string, Comparison>();
  for (const [apiVersion, old] of before) {
    const version = def.versions.find(apiVersion);
    if (!version) continue;
    const now = await wrapError(
      "failed to convert new object",
      convert(def.versions, obj, apiVersion),
    );
    changes.set(apiVersion, changesWithin(def, subresource, compare(version.shape, old, now)));
    await pause();
  }
  return changes;
}

/**
 * Runs the three steps of prune.ts. The first and last run in the version of the manager's previous
 * apply.
 */
async function pruned(versions: KindVersions, draft: Draft, pause: Pause): Promise<KubeObject> {
  const { id, last, given, merged } = draft;
  const shape = last && versions.find(last.apiVersion)?.shape;
  if (!last || !shape) return merged;
  // Most applies drop no fields, so the webhook call can be skipped.
  if (last.apiVersion === id.apiVersion && isEmptySet(difference(last.fieldsV1, given))) {
    return merged;
  }
  const full = await wrapError(
    "failed to convert merged object to last applied version",
    convert(versions, merged, last.apiVersion),
  );
  const stripped = await runWithPauses(withoutApplied(shape, full, last.fieldsV1), pause);
  const owned = await wrapError(
    "failed add back owned items",
    withAllOwned(versions, full, withIdentity(stripped, full), ownedByVersion(draft), pause),
  );
  const failure =
    "failed add back dangling items: failed to convert pruned object to last applied version";
  const left = await wrapError(failure, convert(versions, owned, last.apiVersion));
  const kept = await runWithPauses(withoutAbandoned(shape, full, left, last.fieldsV1), pause);
  return convert(versions, withIdentity(kept, full), id.apiVersion);
}

/** Returns the fields that have an owner after the apply. */
function ownedByVersion({ id, others, given }: Draft): Map<string, FieldSet> {
  const groups = Map.groupBy(others, ({ apiVersion }) => apiVersion);
  const owned = new Map(
    [...groups].map(([apiVersion, entries]) => [apiVersion, fieldsOfAll(entries)]),
  );
  return owned.set(id.apiVersion, union(owned.get(id.apiVersion) ?? {}, given));
}

/**
 * Adds the owned fields of `full` back to `stripped`, one version at a time. Their own version goes
 * first, so that a webhook receives as complete an object as possible.
 */
async function withAllOwned(
  versions: KindVersions,
  full: KubeObject,
  stripped: KubeObject,
  owned: ReadonlyMap<string, FieldSet>,
  pause: Pause,
): Promise<KubeObject> {
  let left = stripped;
  for (const apiVersion of new Set([full.apiVersion, ...owned.keys()])) {
    if (apiVersion === undefined) continue;
    const version = versions.find(apiVersion);
    const fields = owned.get(apiVersion);
    if (!version || !fields) continue;
    const all = await wrapError(
      `failed to convert merged object at version ${apiVersion}`,
      convert(versions, full, apiVersion),
    );
    const part = await wrapError(
      `failed to convert pruned object at version ${apiVersion}`,
      convert(versions, left, apiVersion),
    );
    const restored = await runWithPauses(withOwned(version.shape, all, part, fields), pause);
    left = withIdentity(restored, all);
  }
  return left;
}

/**
 * Restores the identifying fields: pruning may temporarily remove all metadata, but a conversion
 * webhook needs them.
 */
function withIdentity(
  part: unknown,
  { apiVersion, kind, metadata: { name, namespace, uid } }: KubeObject,
): KubeObject {
  const obj = part as KubeObject;
  return {
    ...obj,
    apiVersion,
    kind,
    metadata: { name, ...(namespace ? { namespace } : {}), uid, ...obj.metadata },
  };
}

async function convert(
  versions: KindVersions,
  obj: KubeObject,
  apiVersion: string,
): Promise<KubeObject> {
  return obj.apiVersion === apiVersion ? obj : versions.convert(obj, apiVersion);
}

/** Prefixes a conversion error with the step that needed the conversion. */
function wrapError<T>(step: string, conversion: Promise<T>): Promise<T> {
  return conversion.catch((error) => {
    throw isApiError(error) ? errorWithoutReason(`${step}: ${error.message}`) : error;
  });
}
