import { type ApiError, isApiError, type KubeObject } from "@flotilla/api";
import { jsonEqual } from "@flotilla/api/json-equal.ts";
import { applyMergePatch, createMergePatch } from "@flotilla/api/patch/merge-patch.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Problem } from "@flotilla/recording";
import type { ApiServer } from "./api-server.ts";
import { formatResource, resolveResourceType } from "./kinds.ts";

/** Maximum attempts when concurrent status updates cause conflicts. */
const ATTEMPTS = 5;

/** Thrown when the object was modified since the user began editing it. */
export class EditConflictError extends Error {
  override name = "EditConflictError";
  /** The fields that were modified concurrently. */
  readonly causes: NonNullable<Problem["causes"]>;
  readonly latest: KubeObject;
  /** `latest` with the user's changes merged into it. */
  readonly merged: KubeObject;

  constructor(
    message: string,
    causes: NonNullable<Problem["causes"]>,
    latest: KubeObject,
    merged: KubeObject,
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.causes = causes;
    this.latest = latest;
    this.merged = merged;
  }
}

/**
 * Updates an object with the user's edits. Controllers update the status constantly, so a
 * status-only change isn't a conflict.
 * @returns the equivalent command and a summary
 * @throws ApiError, EditConflictError, UsageError
 */
export async function edit(
  api: ApiServer,
  before: KubeObject,
  after: KubeObject,
): Promise<{ command: string; message: string }> {
  const identity = ({ apiVersion, kind, metadata }: KubeObject) => [
    apiVersion,
    kind,
    metadata?.namespace,
    metadata?.name,
  ];
  if (!jsonEqual(identity(before), identity(after))) {
    throw new UsageError("apiVersion, kind, namespace and name of an object can't be changed");
  }

  const type = resolveResourceType(before, await api.kinds());
  const { namespace, name } = before.metadata;
  const command = `kubectl edit ${formatResource(type)} ${name}${namespace ? ` -n ${namespace}` : ""}`;
  const subject = `${formatResource({ ...type, resource: type.kind.toLowerCase() })}/${name}`;
  if (jsonEqual(before, after)) return { command, message: `${subject}: nothing was changed` };

  let desired = after;
  for (let attempt = 1; ; attempt++) {
    try {
      await api.replace(type, desired);
      return { command, message: `${subject} edited` };
    } catch (error) {
      if (!isApiError(error, "Conflict")) throw error;

      const current = withoutManagers(await api.get(type, before.metadata));
      const merged = applyMergePatch(current, createMergePatch(before, after)) as KubeObject;
      const others = listChanges(before, current);
      if (others.length > 0 || attempt === ATTEMPTS) {
        throw new EditConflictError((error as ApiError).message, others, current, merged, {
          cause: error,
        });
      }
      desired = merged;
    }
  }
}

/** Omits metadata.managedFields, as kubectl does. */
export function withoutManagers(object: KubeObject): KubeObject {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/** Server-managed fields. */
const SERVER_MANAGED =
  /^(status|metadata\.(resourceVersion|generation|uid|creationTimestamp))(\.|$)/;

/** Returns the fields in which two versions of an object differ, each with its new value. */
function listChanges(before: KubeObject, after: KubeObject): { field: string; message: string }[] {
  const walk = (patch: object, path: string): { field: string; message: string }[] =>
    Object.entries(patch).flatMap(([key, value]) => {
      const field = path ? `${path}.${key}` : key;
      if (SERVER_MANAGED.test(field)) return [];
      if (value !== null && typeof value === "object" && !Array.isArray(value)) {
        return walk(value, field);
      }
      return [{ field, message: value === null ? "-" : JSON.stringify(value) }];
    });
  return walk(createMergePatch(before, after), "");
}
