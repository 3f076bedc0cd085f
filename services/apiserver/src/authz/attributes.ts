import { findLabelSelectorProblem, pathSegmentErrors } from "@flotilla/api";
import type { User } from "../request/call.ts";
import type { RequestInfo } from "../request/request-info.ts";
import type { Attributes } from "./authorizer.ts";

const VERBS_WITH_SELECTOR = new Set(["list", "watch", "deletecollection"]);
/**
 * Returns the fields that must have a certain value. The selector's other terms are omitted, since
 * they only narrow the result further.
 */
export function requirements(
  fieldSelector: string | undefined,
): { field: string; value: string }[] {
  if (!fieldSelector || fieldSelector.includes("\\")) return [];
  return fieldSelector
    .split(",")
    .map((term) => {
      const [, field, value] = /^([^=!]+)==?([^=]*)$/.exec(term) ?? [];
      return field !== undefined && value !== undefined ? { field, value } : undefined;
    })
    .filter((term) => term !== undefined);
}

/**
 * Returns the name of the requested object. If a field selector narrows a list or watch to one
 * name, that name is used, so that a role can allow it by resourceNames. A deletecollection never
 * has a name, and neither does a request with unparsable selectors.
 */
function getRequestedName(
  info: RequestInfo,
  fieldSelector: string | undefined,
  labelSelector: string | null,
): string {
  if (info.name !== "" || (info.verb !== "list" && info.verb !== "watch")) return info.name;
  const name =
    requirements(fieldSelector).find(({ field }) => field === "metadata.name")?.value ?? "";
  if (name === "" || pathSegmentErrors(name).length > 0) return "";
  return labelSelector && findLabelSelectorProblem(labelSelector) !== undefined ? "" : name;
}

export function buildAttributes(user: User, info: RequestInfo, query: URLSearchParams): Attributes {
  const fieldSelector = query.get("fieldSelector") || undefined;
  return {
    user,
    verb: info.verb,
    group: info.group,
    version: info.version,
    resource: info.resource,
    subresource: info.subresource,
    namespace: info.namespace,
    name: getRequestedName(info, fieldSelector, query.get("labelSelector")),
    path: info.path,
    isResource: info.isResource,
    fieldSelector: VERBS_WITH_SELECTOR.has(info.verb) ? fieldSelector : undefined,
  };
}

/**
 * Creates the attributes for checks that go beyond the request itself, such as the checks for the
 * verbs impersonate, bind and escalate.
 */
export function buildCheckAttributes(
  user: User,
  verb: string,
  what: {
    group?: string;
    resource: string;
    subresource?: string;
    namespace?: string;
    name?: string;
  },
): Attributes {
  return {
    user,
    verb,
    group: what.group ?? "",
    version: "",
    resource: what.resource,
    subresource: what.subresource ?? "",
    namespace: what.namespace ?? "",
    name: what.name ?? "",
    path: "",
    isResource: true,
  };
}
