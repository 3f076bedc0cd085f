import {
  apiError,
  type FieldMatcher,
  type LabelMatcher,
  parseFieldSelector,
  parseLabelSelector,
  type ResourceDefinition,
} from "@flotilla/api";
import type { Entry } from "../../storage/entry.ts";
import { keyPrefix } from "../../storage/keys.ts";
import type { Lookup } from "../../storage/value-index.ts";
import type { WatchCache } from "../../storage/watch-cache.ts";

/** Selects the objects that a list or watch returns. */
export interface Filter {
  /** Prefix of the keys in the requested namespace, or in all namespaces. */
  readonly prefix: string;
  /** The key of the only object that can match, if the namespace and the name are known. */
  readonly key: string | undefined;
  readonly empty: boolean;
  /** A node or a label that all matching objects have in their stored version, if there is one. */
  readonly lookup: Lookup | undefined;
  matches(entry: Entry): boolean;
}

/**
 * Creates the filter for a request's namespace, name and selectors.
 * @throws ApiError BadRequest if a selector can't be parsed
 */
export function createFilter(
  def: ResourceDefinition,
  namespace: string,
  name: string,
  query: URLSearchParams,
): Filter {
  const labels: LabelMatcher = parseLabelSelector(query.get("labelSelector") ?? "");
  const fields: FieldMatcher = parseFieldSelector(def, query.get("fieldSelector") ?? "");
  if (name !== "" && !fields.empty && fields.exact("metadata.name") !== name) {
    throw apiError("BadRequest", "fieldSelector metadata.name doesn't match requested name");
  }

  const prefix = keyPrefix(def, namespace);
  const only = name !== "" ? name : fields.exact("metadata.name");
  const empty = labels.empty && fields.empty && name === "";

  return {
    prefix,
    key: only !== undefined && (namespace !== "" || !def.namespaced) ? prefix + only : undefined,
    empty,
    lookup: chooseLookup(def, labels, fields),
    matches(entry) {
      if (!entry.key.startsWith(prefix)) return false;
      if (empty) return true;
      const { object } = entry;
      return (
        (name === "" || object.metadata.name === name) &&
        labels.matches(object.metadata.labels) &&
        fields.matches(object)
      );
    },
  };
}

function chooseLookup(
  def: ResourceDefinition,
  labels: LabelMatcher,
  fields: FieldMatcher,
): Lookup | undefined {
  // The field of a custom resource needn't be a string, and other versions of an object may have it
  // elsewhere.
  const nodeName =
    def.custom || def.storage?.fromStored ? undefined : fields.exact("spec.nodeName");
  if (nodeName !== undefined) return { nodeName };
  // A webhook that converts objects may change their labels.
  return def.storage?.convert ? undefined : labels.exact;
}

/**
 * Returns the cached objects that may match, in the order of their keys, from the first one after
 * the key `after`.
 */
export function findCandidates(
  cache: WatchCache,
  { key, lookup, prefix }: Filter,
  after = "",
): Iterable<Entry> {
  if (key === undefined) {
    return lookup ? cache.lookUp(lookup, prefix, after) : cache.scan(prefix, after);
  }
  const entry = key > after && cache.get(key);
  return entry ? [entry] : [];
}
