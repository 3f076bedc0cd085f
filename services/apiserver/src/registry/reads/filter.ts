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

/** Selects the objects that a list or watch returns. */
export interface Filter {
  /** Prefix of the keys in the requested namespace, or in all namespaces. */
  readonly prefix: string;
  /** The only name that the field selector or the path allows. It is undefined if any name is allowed. */
  readonly name: string | undefined;
  readonly empty: boolean;
  /** A label that all matching objects have with this value, if there is one. */
  readonly label: LabelMatcher["exact"];
  matches(entry: Entry): boolean;
}

/** @throws ApiError BadRequest if a selector can't be parsed */
export function filterOf(def: ResourceDefinition, namespace: string, name: string, query: URLSearchParams): Filter {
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
    name: only,
    empty,
    label: labels.exact,
    matches(entry) {
      if (!entry.key.startsWith(prefix)) return false;
      if (empty) return true;
      const { object } = entry;
      return (name === "" || object.metadata.name === name) && labels.matches(object.metadata.labels) && fields.matches(object);
    },
  };
}
