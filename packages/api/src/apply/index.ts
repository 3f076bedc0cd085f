/**
 * Server-side apply (KEP-555). A manager that applies a configuration owns the fields in it. If one
 * of these fields belongs to another manager and would change, that is a conflict. A field that the
 * manager leaves out this time is removed, unless another manager owns it, too.
 */

import { hasLength, rfc3339 } from "@flotilla/base";
import { bodyText } from "../decode/json.ts";
import { duplicateKeysError, readYaml } from "../decode/yaml-text.ts";
import { decodeTree, groupVersion } from "../decode.ts";
import type { ApplyRequest, Decoded, ManagedWrite, ResourceDefinition } from "../definition.ts";
import { cloneJson, jsonEqual } from "../json-equal.ts";
import { deeplySorted } from "../patch/go-order.ts";
import { orderRaw } from "../patch/raw-order.ts";
import { emptyStruct } from "../schema/conform.ts";
import { getStruct } from "../schema/schema.ts";
import type { Shape } from "../schema/shape.ts";
import { apiError } from "../status.ts";
import { withoutUnset } from "../stored-form.ts";
import type { KubeObject } from "../types.ts";
import { withAtomicNulls } from "./atomic-nulls.ts";
import { type Comparison, compare, withoutUnsetNulls } from "./compare.ts";
import { conflictError, type FieldConflict } from "./conflicts.ts";
import { collectFieldPaths } from "./field-paths.ts";
import { difference, type FieldSet, intersection, isEmptySet, union } from "./field-set.ts";
import { lastAppliedFields, updateLastApplied } from "./last-applied.ts";
import {
  capUpdaters,
  fieldsOfAll,
  isEntry,
  isSame,
  listManagers,
  type ManagerEntry,
  type ManagerId,
  withManager,
  writeManagers,
} from "./managers.ts";
import { mergeApplied } from "./merge.ts";
import { prune } from "./prune.ts";
import { checkOwnable, notConvertible, readConfiguration } from "./read-configuration.ts";
import { runAtOnce, type Steps } from "./steps.ts";
import { kindShape } from "./typed.ts";

/** Fields without an owner: only the server writes them, or they identify the object. */
const UNOWNED: FieldSet = {
  "f:apiVersion": {},
  "f:kind": {},
  "f:metadata": {
    ".": {},
    ...Object.fromEntries(
      [
        "name",
        "namespace",
        "creationTimestamp",
        "selfLink",
        "uid",
        "generation",
        "managedFields",
        "resourceVersion",
      ].map((name) => [`f:${name}`, {}]),
    ),
  },
};

/**
 * Applies a configuration to the live object, or creates the object if there is none. The body is a
 * partial object in JSON or YAML.
 * @throws ApiError Conflict, with a cause for each field, unless `force` is set; BadRequest if the
 *   configuration can't be used
 */
export function applyServerSide(
  def: ResourceDefinition,
  live: KubeObject | undefined,
  request: ApplyRequest,
): Decoded {
  return runAtOnce(applyInSteps(def, live, request));
}

/** Does the work of `applyServerSide` in steps, and yields between them. */
export function* applyInSteps(
  def: ResourceDefinition,
  live: KubeObject | undefined,
  request: ApplyRequest,
): Steps<Decoded> {
  const draft = yield* startApply(def, live, request);
  yield;
  const merged = yield* pruned(draft);
  yield;
  return yield* finishApply(draft, merged);
}

function* pruned({ shape, merged, last, others, given }: Draft): Steps<unknown> {
  if (last === undefined || isEmptySet(last.fieldsV1)) return merged;
  const owned = others.length === 0 ? given : union(given, fieldsOfAll(others));
  yield;
  return yield* prune(shape, merged, last.fieldsV1, owned);
}

/** An apply whose configuration is merged into the live object. Nothing is pruned yet. */
export interface Draft {
  def: ResourceDefinition;
  live: KubeObject | undefined;
  request: ApplyRequest;
  /** Messages about duplicate keys in the request. */
  duplicates: string[];
  configuration: ReturnType<typeof readConfiguration>;
  shape: Shape;
  id: ManagerId;
  /** The live object without its managers, or an empty one. */
  stored: KubeObject;
  others: ManagerEntry[];
  /** The entry of this manager's previous apply. */
  last: ManagerEntry | undefined;
  /** The fields of the configuration. */
  given: FieldSet;
  merged: KubeObject;
}

/**
 * What a write changes in each other API version, by apiVersion. Entries of versions missing from
 * this map are dropped.
 */
export type ChangesByVersion = ReadonlyMap<string, Comparison>;

export function* startApply(
  def: ResourceDefinition,
  live: KubeObject | undefined,
  request: ApplyRequest,
): Steps<Draft> {
  const { body, fieldValidation = "Ignore" } = request;
  const { tree, duplicates } = readYaml(bodyText(body), fieldValidation !== "Ignore");
  yield;

  if (live !== undefined && listManagers(live).length === 0) {
    checkOwnable(def, live, { isFirst: true });
  }
  const configuration = readConfiguration(def, live, tree);
  if (live !== undefined) checkOwnable(def, live);
  yield;

  const shape = kindShape(def);
  const id = managerId(def, "Apply", request.manager, request.subresource);
  const stored = withAtomicNulls(shape, withoutManagers(live ?? emptyObject(def))) as KubeObject;
  const before = live === undefined ? [] : yield* managersBefore(def, live, request);
  const others = before.filter((entry) => !isSame(entry, id));
  const last = before.find((entry) => isSame(entry, id));
  yield;

  const given = within(def, request.subresource, collectFieldPaths(shape, configuration));
  yield;
  const merged = mergeApplied(shape, stored, configuration) as KubeObject;

  return {
    def,
    live,
    request,
    duplicates,
    configuration,
    shape,
    id,
    stored,
    others,
    last,
    given,
    merged,
  };
}

/**
 * Completes a server-side apply: checks for conflicts with other managers, and returns the
 * resulting object.
 * @param merged the merged object after pruning
 */
export function* finishApply(
  draft: Draft,
  merged: unknown,
  otherVersions?: ChangesByVersion,
): Steps<Decoded> {
  const { def, live, request, duplicates, configuration, shape, id, stored, others, last, given } =
    draft;
  const fields = difference(given, UNOWNED);
  const compared = compare(shape, stored, merged);
  yield;
  const added = withoutUnsetNulls(shape, compared.added, merged);
  const changes = changesWithin(def, request.subresource, { ...compared, added });
  yield;

  const conflicts = inEachVersion(def, findConflicts, others, changes, otherVersions);
  yield;
  if (conflicts.length > 0 && !request.force) {
    const allowed =
      request.manager === "kubectl" && live !== undefined ? lastAppliedFields(def, live) : {};
    const left = conflicts
      .map((conflict) => ({ ...conflict, fields: difference(conflict.fields, allowed) }))
      .filter(({ fields }) => !isEmptySet(fields));
    if (left.length > 0) throw conflictError(left);
  }

  // Reordering a list is a change, even though no field value differs.
  const sameFields = [compared.added, compared.modified, compared.removed].every(isEmptySet);
  const unchanged =
    jsonEqual(stored, merged) ||
    (sameFields &&
      jsonEqual(withoutUnset(def, stored as KubeObject), withoutUnset(def, merged as KubeObject)));
  yield;

  const reject = (problem: string) => notConvertible(def, configuration, problem);
  const result = cloneJson(merged);
  yield;
  orderRaw(def, result, deeplySorted);
  const { object } = decodeTree(def, result, undefined, { converted: true, reject });
  object.metadata ??= {};
  yield;

  const remaining = inEachVersion(def, disown, others, changes, otherVersions);
  yield;
  const entries = withManager(remaining, id, fields, request.nowMs);
  yield;

  // The entry records the time of the last change. An apply that never changed anything has none.
  const time = unchanged ? last?.time : rfc3339(request.nowMs);
  writeManagers(
    object,
    entries.map((entry) => (isSame(entry, id) ? at(entry, time) : entry)),
  );
  if (request.manager === "kubectl") updateLastApplied(object, configuration);

  if (request.fieldValidation === "Strict" && duplicates.length > 0) {
    throw apiError(
      "BadRequest",
      `error strict decoding YAML: error converting YAML to JSON: ${duplicateKeysError(duplicates)}`,
    );
  }
  return { object, warnings: duplicates };
}

/**
 * Sets metadata.managedFields after a create or update: the client owns the fields that it changed,
 * and removed fields have no owner.
 */
export function trackManagedFields(
  def: ResourceDefinition,
  obj: KubeObject,
  old: KubeObject | undefined,
  write: ManagedWrite,
): void {
  runAtOnce(trackInSteps(def, obj, old, write));
}

/** Does the work of `trackManagedFields` in steps, and yields between them. */
export function* trackInSteps(
  def: ResourceDefinition,
  obj: KubeObject,
  old: KubeObject | undefined,
  write: ManagedWrite,
  otherVersions?: ChangesByVersion,
): Steps<void> {
  const before = managersGiven(obj, old, write.subresource);
  // An old object without managed fields gets none before the first apply.
  if (before.length === 0 && old !== undefined) return writeManagers(obj, []);
  yield;

  const all = compare(
    kindShape(def),
    withoutManagers(old ?? emptyObject(def)),
    withoutManagers(obj),
  );
  yield;

  const changes = changesWithin(def, write.subresource, all);
  const entries = inEachVersion(def, disown, before, changes, otherVersions);
  yield;

  const fields = difference(union(changes.added, changes.modified), UNOWNED);
  if (hasItemWithoutKey(all.added) || hasItemWithoutKey(all.modified)) {
    return writeManagers(obj, []);
  }
  if (isEmptySet(fields)) return writeManagers(obj, entries);
  yield;

  const id = managerId(def, "Update", write.manager, write.subresource);
  const previous = entries.find((entry) => isSame(entry, id))?.fieldsV1 ?? {};
  const owned = union(fields, previous);
  yield;
  writeManagers(obj, capUpdaters(withManager(entries, id, owned, write.nowMs)));
}

/**
 * Returns whether a list has an item that lacks all of its key fields, such as a ServiceAccount
 * secret without a name. Such an item can't be owned, so upstream records no managed fields for the
 * object.
 */
function hasItemWithoutKey(fields: FieldSet): boolean {
  for (const element in fields) {
    const child = fields[element];
    if (element === "k:{}" || (child && hasItemWithoutKey(child))) return true;
  }
  return false;
}

function at({ time: _, ...entry }: ManagerEntry, time: string | undefined): ManagerEntry {
  return time === undefined ? entry : { ...entry, time };
}

function managerId(
  def: ResourceDefinition,
  operation: "Apply" | "Update",
  manager: string,
  subresource: string | undefined,
): ManagerId {
  return {
    manager,
    operation,
    apiVersion: groupVersion(def.group, def.version),
    ...(subresource ? { subresource } : {}),
  };
}

const emptyObject = (def: ResourceDefinition): KubeObject =>
  ({ ...(def.custom ? {} : emptyStruct(getStruct(def.schema))), metadata: {} }) as KubeObject;

export function withoutManagers(object: KubeObject): KubeObject {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/**
 * Calls `process` with the managers and the changes of each version. Managers of unknown versions
 * are skipped.
 */
function inEachVersion<T>(
  def: ResourceDefinition,
  process: (entries: readonly ManagerEntry[], changes: Comparison) => T[],
  entries: readonly ManagerEntry[],
  changes: Comparison,
  otherVersions: ChangesByVersion | undefined,
): T[] {
  const ownVersion = groupVersion(def.group, def.version);
  const managersIn = (apiVersion: string) =>
    entries.filter((entry) => entry.apiVersion === apiVersion);
  if (otherVersions === undefined) {
    return process(def.versions ? entries : managersIn(ownVersion), changes);
  }
  const all = [[ownVersion, changes] as const, ...otherVersions];
  return all.flatMap(([apiVersion, changed]) => process(managersIn(apiVersion), changed));
}

function findConflicts(
  others: readonly ManagerEntry[],
  { added, modified }: Comparison,
): FieldConflict[] {
  const changed = union(added, modified);
  return others
    .map((entry) => ({ entry, fields: intersection(entry.fieldsV1, changed) }))
    .filter(({ fields }) => !isEmptySet(fields));
}

/** Removes all changed fields from their managers, and drops entries that become empty. */
function disown(
  entries: readonly ManagerEntry[],
  { added, modified, removed }: Comparison,
): ManagerEntry[] {
  if (entries.length === 0) return [];
  const changed = union(union(added, modified), removed);
  if (isEmptySet(changed)) return [...entries];
  return entries
    .map((entry) => ({ ...entry, fieldsV1: difference(entry.fieldsV1, changed) }))
    .filter(({ fieldsV1 }) => !isEmptySet(fieldsV1));
}

/**
 * Gives an object without managed fields one manager, "before-first-apply", which owns all of its
 * fields.
 */
function* managersBefore(
  def: ResourceDefinition,
  live: KubeObject,
  { subresource, nowMs }: ApplyRequest,
): Steps<ManagerEntry[]> {
  const known = listManagers(live);
  if (known.length > 0) return known;
  const { added, modified } = compare(kindShape(def), emptyObject(def), withoutManagers(live));
  yield;
  const fields = within(def, subresource, difference(union(added, modified), UNOWNED));
  return withManager(
    [],
    managerId(def, "Update", "before-first-apply", subresource),
    fields,
    nowMs,
  );
}

/**
 * Returns the managed fields from which a write starts. Clients reset them by sending [{}] or [].
 * If the body has none, or malformed ones, the stored ones stay.
 */
export function managersGiven(
  obj: KubeObject,
  old: KubeObject | undefined,
  subresource: string | undefined,
): ManagerEntry[] {
  const given = obj.metadata.managedFields as Partial<ManagerEntry>[] | undefined;
  if (subresource !== undefined || given === undefined) return listManagers(old);
  if (given.length === 0 || (hasLength(given, 1) && Object.keys(given[0]).length === 0)) return [];
  if (!given.every(isEntry)) return listManagers(old);
  return listManagers(obj).map((entry) => (entry.fieldsV1 ? entry : { ...entry, fieldsV1: {} }));
}

const hasStatus = (def: ResourceDefinition): boolean =>
  def.subresources.some(({ style }) => style === "status");

/**
 * Returns the fields that a write through this subresource can change. Fields that such a write
 * resets get no new owner (upstream calls them reset fields).
 */
function within(
  def: ResourceDefinition,
  subresource: string | undefined,
  fields: FieldSet,
): FieldSet {
  if (subresource === undefined) {
    if (!hasStatus(def)) return fields;
    const { "f:spec": spec, "f:status": _, ...others } = fields;
    return spec && !def.strategy.specHasNoManagers ? { ...others, "f:spec": spec } : others;
  }
  const { "f:status": status, "f:metadata": metadata } = fields;
  if (subresource === "finalize") return without(fields, ["status"]);
  if (subresource !== "status" && subresource !== "approval") return fields;
  const { unowned = [], fixedMetadata = [] } =
    def.subresources.find(({ name }) => name === subresource) ?? {};
  const owned = without(status, unowned);
  const meta = without(metadata, fixedMetadata);
  return {
    ...(status && (isEmptySet(status) || !isEmptySet(owned)) ? { "f:status": owned } : {}),
    ...(isEmptySet(meta) ? {} : { "f:metadata": meta }),
  };
}

const without = (set: FieldSet = {}, names: readonly string[]): FieldSet =>
  Object.fromEntries(
    Object.entries(set).filter(([element]) => !names.some((name) => element === `f:${name}`)),
  );

export function changesWithin(
  def: ResourceDefinition,
  subresource: string | undefined,
  { added, modified, removed }: Comparison,
): Comparison {
  return {
    added: within(def, subresource, added),
    modified: within(def, subresource, modified),
    removed: within(def, subresource, removed),
  };
}
