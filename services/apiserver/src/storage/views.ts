/**
 * Converts stored objects to the API version that a client uses. Only this file converts objects.
 * If a webhook has to convert some of them, the functions return a promise, so no caller can
 * continue with an object that is still in another version.
 */
import {
  groupVersion,
  jsonText,
  type KubeObject,
  type ResourceDefinition,
  withNulls,
} from "@flotilla/api";
import { Entry, encodeForStorage } from "./entry.ts";

/**
 * The converted entries of each definition. While a webhook is converting an entry, its promise is
 * here, so all readers share it.
 */
const views = new WeakMap<ResourceDefinition, WeakMap<Entry, Entry | Promise<Entry>>>();

/**
 * Returns stored objects in the API version of `def`, in the same order. If they are stored in that
 * version, these are the same entries, and `entries` isn't iterated.
 * @throws ApiError if the webhook fails. The next call retries
 */
export function toServedEntries(
  def: ResourceDefinition,
  entries: Iterable<Entry>,
): Iterable<Entry> | Promise<Iterable<Entry>> {
  const { fromStored, convert } = def.storage ?? {};
  if (!fromStored) return entries;
  let known = views.get(def);
  if (!known) {
    known = new WeakMap();
    views.set(def, known);
  }
  const all = [...entries];
  const needWebhook: Entry[] = [];
  for (const entry of all) {
    if (known.has(entry)) continue;
    if (convert && !isIn(def, entry.object)) {
      needWebhook.push(entry);
    } else {
      known.set(entry, viewFrom(def, entry, fromStored(entry.object)));
    }
  }
  if (convert && needWebhook.length > 0) convertEntries(def, convert, needWebhook, known);
  const result = all.map((entry) => known.get(entry)!);
  return result.some((view) => view instanceof Promise) ? Promise.all(result) : (result as Entry[]);
}

/** Returns one stored object in the API version of `def`. */
export function toServedEntry(def: ResourceDefinition, entry: Entry): Entry | Promise<Entry> {
  if (!def.storage?.fromStored) return entry;
  const result = toServedEntries(def, [entry]);
  return result instanceof Promise ? result.then(([view]) => view!) : (result as Entry[])[0]!;
}

/**
 * Converts all entries in one webhook call. `known` holds a promise for each of them until the
 * response arrives.
 */
function convertEntries(
  def: ResourceDefinition,
  convert: NonNullable<NonNullable<ResourceDefinition["storage"]>["convert"]>,
  entries: readonly Entry[],
  known: WeakMap<Entry, Entry | Promise<Entry>>,
): void {
  const refresh = def.storage?.refresh;
  const converted = convert(
    entries.map(({ object }) => refresh?.(object) ?? object),
    def.version,
  );
  for (const [index, entry] of entries.entries()) {
    const view = converted.then(
      (objects) => {
        const convertedEntry = viewFrom(def, entry, objects[index]!);
        known.set(entry, convertedEntry);
        return convertedEntry;
      },
      (error) => {
        known.delete(entry);
        throw error;
      },
    );
    known.set(entry, view);
  }
}

const isIn = ({ group, version }: ResourceDefinition, { apiVersion }: KubeObject): boolean =>
  apiVersion === groupVersion(group, version);

/**
 * Returns the entry for a converted object. If the object looks the same in both versions, the
 * stored JSON is reused.
 */
function viewFrom(def: ResourceDefinition, entry: Entry, object: KubeObject): Entry {
  if (object === entry.object) return entry;
  withNulls(def, object);
  return new Entry(entry.key, entry.revision, Buffer.from(jsonText(object)), entry.lease, object);
}

/**
 * Returns the bytes to store for an object in the version of `def`.
 * It returns a promise only if a webhook must convert the object.
 */
export function storedBytes(def: ResourceDefinition, object: KubeObject): Buffer | Promise<Buffer> {
  const { storage } = def;
  if (!storage?.convert) {
    return encodeForStorage(withNulls(def, storage?.toStored?.(object) ?? object));
  }
  return storage.convert([object], storage.version).then(([stored]) => encodeForStorage(stored!));
}

/**
 * Converts an object that isn't stored yet into another group or version of its kind, for admission
 * webhooks and policies.
 */
export function objectAs(
  object: KubeObject,
  from: ResourceDefinition,
  to: ResourceDefinition,
): KubeObject | Promise<KubeObject> {
  if (from === to) return object;
  const toTargetVersion = (stored: KubeObject): KubeObject => {
    const result = to.storage?.fromStored?.(stored) ?? stored;
    return { ...result, apiVersion: groupVersion(to.group, to.version), kind: to.kind };
  };
  const { convert, toStored } = from.storage ?? {};
  if (convert) {
    return convert([object], to.version).then(([converted]) => toTargetVersion(converted!));
  }
  // Versions of a custom resource differ only in their names. The stored one may lack fields that
  // both others have.
  if (from.custom) {
    return toTargetVersion({ ...object, apiVersion: groupVersion(to.group, to.version) });
  }
  return toTargetVersion(toStored?.(object) ?? object);
}
