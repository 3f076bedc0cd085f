import { ApiError, apiError, BUILTIN_RESOURCES, type ResourceDefinition } from "@flotilla/api";
import { hasLength } from "@flotilla/base";
import type { User } from "./call.ts";
import type { RequestInfo } from "./request-info.ts";

type Named = Pick<ResourceDefinition, "group" | "resource">;

/** Returns a resource's name for error messages, such as "pods" or "deployments.apps". */
export const formatQualifiedName = ({ group, resource }: Named): string =>
  group === "" ? resource : `${resource}.${group}`;

const details = ({ group, resource }: Named, name: string) => ({
  ...(name === "" ? {} : { name }),
  ...(group === "" ? {} : { group }),
  kind: resource,
});

export const notFound = (def: Named, name: string): ApiError =>
  apiError(
    "NotFound",
    `${formatQualifiedName(def)} ${JSON.stringify(name)} not found`,
    details(def, name),
  );

export const alreadyExists = (def: Named, name: string): ApiError =>
  apiError(
    "AlreadyExists",
    `${formatQualifiedName(def)} ${JSON.stringify(name)} already exists`,
    details(def, name),
  );

export const conflict = (def: Named, name: string, why: string): ApiError =>
  apiError(
    "Conflict",
    `Operation cannot be fulfilled on ${formatQualifiedName(def)} ${JSON.stringify(name)}: ${why}`,
    details(def, name),
  );

/** Describes that an object has another UID or version than the client expects. */
export const describeMismatch = (
  field: "UID" | "ResourceVersion",
  expected: string,
  actual: string,
): string =>
  `Precondition failed: ${field} in precondition: ${expected}, ${field} in object meta: ${actual}`;

/**
 * Returns the conflict for a precondition that upstream checks in its storage layer.
 * @param key the object's etcd key in upstream
 */
export const failedPrecondition = (
  def: Named,
  name: string,
  key: string,
  problem: string,
): ApiError =>
  conflict(
    def,
    name,
    `StorageError: invalid object, Code: 4, Key: ${key}, ResourceVersion: 0, AdditionalErrorMsg: ${problem}`,
  );

export const MODIFIED =
  "the object has been modified; please apply your changes to the latest version and try again";

export const forbidden = (def: Named, name: string, why: string): ApiError =>
  apiError(
    "Forbidden",
    `${formatQualifiedName(def)}${name === "" ? "" : ` ${JSON.stringify(name)}`} is forbidden: ${why}`,
    details(def, name),
  );

/** Returns upstream's client error for a name that isn't a valid path segment. */
export const invalidName = (name: string, problems: readonly string[]): string =>
  `invalid resource name ${JSON.stringify(name)}: [${problems.join(" ")}]`;

/**
 * An error that HTTP clients get as plain text instead of a Status, as in upstream. kubectl then
 * prints a message of its own, which names the requested resource.
 */
export class PlainTextError extends ApiError {
  readonly contentType = "text/plain; charset=utf-8";
  readonly body: string;

  constructor(error: ApiError, text = error.message) {
    super(error.status);
    this.body = `${text}\n`;
  }
}

export const noSuchPath = (): ApiError =>
  new PlainTextError(
    apiError("NotFound", "the server could not find the requested resource", {}),
    "404 page not found",
  );

const BUILT_IN: ReadonlySet<string> = new Set(BUILTIN_RESOURCES.map(({ group }) => group));

/**
 * Returns the error for an unknown resource. Built-in groups return a Status, and others the plain
 * 404 of any unknown path.
 */
export const noSuchResource = (group: string): ApiError =>
  BUILT_IN.has(group)
    ? apiError("NotFound", "the server could not find the requested resource", {})
    : noSuchPath();

export const methodNotAllowed = (): ApiError =>
  apiError(
    "MethodNotAllowed",
    "the server does not allow this method on the requested resource",
    {},
  );

/**
 * Returns the error for a request that authorization denies, with upstream's message
 * (responsewriters.Forbidden).
 */
export function accessDenied(
  user: User,
  info: Omit<RequestInfo, "rest" | "head">,
  reason: string,
): ApiError {
  if (!info.isResource) {
    return apiError(
      "Forbidden",
      `forbidden: User ${JSON.stringify(user.name)} cannot ${info.verb} path ${JSON.stringify(info.path)}${reason && `: ${reason}`}`,
      {},
    );
  }
  const resource = info.subresource === "" ? info.resource : `${info.resource}/${info.subresource}`;
  const scope =
    info.namespace === ""
      ? " at the cluster scope"
      : ` in the namespace ${JSON.stringify(info.namespace)}`;
  const subject = `${formatQualifiedName(info)}${info.name === "" ? "" : ` ${JSON.stringify(info.name)}`} is forbidden`;
  const message = `${subject}: User ${JSON.stringify(user.name)} cannot ${info.verb} resource ${JSON.stringify(resource)} in API group ${JSON.stringify(info.group)}${scope}`;
  return apiError(
    "Forbidden",
    reason === "" ? message : `${message}: ${reason}`,
    details(info, info.name),
  );
}

/**
 * Joins messages like Go's errors.Aggregate: a single one is unchanged, several are enclosed in
 * brackets.
 */
export function aggregate(messages: readonly string[]): string {
  const unique = [...new Set(messages)];
  return hasLength(unique, 1) ? unique[0] : `[${unique.join(", ")}]`;
}
