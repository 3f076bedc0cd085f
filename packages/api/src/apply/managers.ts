/**
 * Reads and writes metadata.managedFields, which records which manager owns which fields, and
 * through which operation.
 */
import { hasLength, type NonEmpty, rfc3339 } from "@flotilla/base";
import { isObject } from "../schema/conform.ts";
import type { KubeObject } from "../types.ts";
import { type FieldSet, inOrder, isEmptySet, union } from "./field-set.ts";

export interface ManagerEntry {
  manager: string;
  operation: "Apply" | "Update";
  apiVersion: string;
  time?: string;
  fieldsType: "FieldsV1";
  fieldsV1: FieldSet;
  subresource?: string;
}

export type ManagerId = Pick<ManagerEntry, "manager" | "operation" | "apiVersion"> & {
  subresource?: string;
};

/**
 * Returns the object's managedFields entries. Among duplicates for the same manager and operation,
 * the last wins. The entries aren't copied, so callers must not mutate them.
 */
export function listManagers(obj: KubeObject | undefined): ManagerEntry[] {
  const entries = (obj?.metadata.managedFields ?? []) as ManagerEntry[];
  if (entries.length <= MAX_PAIRWISE) {
    return entries.filter(
      (entry, index) => !entries.some((other, at) => at > index && isSame(entry, other)),
    );
  }
  const last = new Set(new Map(entries.map((entry) => [getManagerKey(entry), entry])).values());
  return entries.filter((entry) => last.has(entry));
}

/** Up to this many entries, pairwise comparison is fastest. A client may send 100,000. */
const MAX_PAIRWISE = 16;

/** Returns a key that is equal for two entries if `isSame` holds for them. */
const getManagerKey = ({ manager, operation, apiVersion, subresource = "" }: ManagerId): string =>
  JSON.stringify([manager, operation, subresource, operation === "Apply" ? "" : apiVersion]);

/** Returns whether an entry that a client sent is well formed. */
export const isEntry = (entry: Partial<ManagerEntry>): boolean =>
  entryProblem(entry, 0) === undefined;

/** Returns the error for the first malformed managedFields entry, if any. */
export const managersProblem = (obj: KubeObject): string | undefined =>
  ((obj.metadata?.managedFields ?? []) as Partial<ManagerEntry>[])
    .map(entryProblem)
    .find((problem) => problem !== undefined);

function entryProblem(
  { operation, apiVersion, fieldsType, fieldsV1 }: Partial<ManagerEntry>,
  index: number,
): string | undefined {
  if (operation !== "Apply" && operation !== "Update") {
    return "operation must be `Apply` or `Update`";
  }
  if (!apiVersion) return "apiVersion must not be empty";
  if (!fieldsType) return `missing fieldsType in managed fields entry ${index}`;
  if (fieldsType !== "FieldsV1") {
    return `invalid fieldsType ${JSON.stringify(fieldsType)} in managed fields entry ${index}`;
  }
  return isFieldSet(fieldsV1 ?? {})
    ? undefined
    : `error decoding set in managed fields entry ${index}`;
}

const ELEMENT = /^(\.|[fkvi]:.*)$/s;

const isFieldSet = (value: unknown): boolean =>
  isObject(value) &&
  Object.keys(value).every((element) => ELEMENT.test(element) && isFieldSet(value[element]));

/**
 * Returns whether an entry belongs to this manager. An applying manager has one entry, whatever
 * version it applies. Updates of different versions have entries of their own.
 */
export const isSame = (entry: ManagerId, id: ManagerId): boolean =>
  entry.manager === id.manager &&
  entry.operation === id.operation &&
  (entry.subresource ?? "") === (id.subresource ?? "") &&
  (entry.operation === "Apply" || entry.apiVersion === id.apiVersion);

/** Replaces or adds the entry of `id`, or removes it if `fields` is empty. */
export function withManager(
  entries: readonly ManagerEntry[],
  id: ManagerId,
  fields: FieldSet,
  nowMs: number,
): ManagerEntry[] {
  const rest = entries.filter((entry) => !isSame(entry, id));
  if (isEmptySet(fields)) return rest;
  const entry: ManagerEntry = {
    manager: id.manager,
    operation: id.operation,
    apiVersion: id.apiVersion,
    time: rfc3339(nowMs),
    fieldsType: "FieldsV1",
    fieldsV1: inOrder(fields),
    ...(id.subresource ? { subresource: id.subresource } : {}),
  };
  return [...rest, entry];
}

/** The maximum number of Update entries per object. */
const MAX_UPDATERS = 10;
const OLD_UPDATES = "ancient-changes";

/**
 * Merges the oldest Update entries of each version into one, so that managedFields stays bounded.
 */
export function capUpdaters(entries: readonly ManagerEntry[]): ManagerEntry[] {
  const oldest = entries.filter(({ operation }) => operation === "Update");
  let count = oldest.length;
  if (count <= MAX_UPDATERS) return [...entries];
  /** The entries to merge, by version. */
  const buckets = new Map<string, NonEmpty<ManagerEntry>>();
  const kept = new Set(entries);
  for (const entry of oldest.sort(byAge)) {
    if (count <= MAX_UPDATERS) break;
    kept.delete(entry);
    const bucket = buckets.get(entry.apiVersion);
    if (bucket) {
      bucket.push(entry);
      count--;
    } else {
      buckets.set(entry.apiVersion, [entry]);
    }
  }
  return [...kept, ...[...buckets.values()].map(mergeEntries)];
}

/** @param entries sorted by their age */
function mergeEntries(entries: Readonly<NonEmpty<ManagerEntry>>): ManagerEntry {
  if (entries.length === 1) return entries[0];
  const { subresource: _, ...first } = entries[0];
  const { time } = entries.at(-1) ?? first;
  return {
    ...first,
    manager: OLD_UPDATES,
    fieldsV1: inOrder(fieldsOfAll(entries)),
    ...(time ? { time } : {}),
  };
}

/**
 * Computes the union by divide and conquer, because a linear fold would copy the growing set each
 * time.
 */
export function fieldsOfAll(entries: readonly ManagerEntry[]): FieldSet {
  if (hasLength(entries, 1)) return entries[0].fieldsV1;
  const half = entries.length >> 1;
  return union(fieldsOfAll(entries.slice(0, half)), fieldsOfAll(entries.slice(half)));
}

/** Sets the object's managedFields, sorted by operation (Apply first), time and manager name. */
export function writeManagers(obj: KubeObject, entries: ManagerEntry[]): void {
  if (entries.length === 0) {
    delete obj.metadata.managedFields;
  } else {
    obj.metadata.managedFields = [...entries].sort(
      byAge,
    ) as KubeObject["metadata"]["managedFields"];
  }
}

function byAge(a: ManagerEntry, b: ManagerEntry): number {
  for (const key of ["operation", "time", "manager", "apiVersion", "subresource"] as const) {
    const left = a[key] ?? "";
    const right = b[key] ?? "";
    if (left !== right) return left < right ? -1 : 1;
  }
  return 0;
}
