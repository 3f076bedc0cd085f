import { type ApiError, isApiError, type KubeObject } from "@flotilla/api";
import { jsonEqual } from "@flotilla/api/json-equal.ts";
import { applyMergePatch, createMergePatch } from "@flotilla/api/patch/merge-patch.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Problem } from "@flotilla/recording";
import type { ApiServer } from "./api-server.ts";
import { resourceOf, typeOf } from "./kinds.ts";

/** How often the object may change its status between our reading and writing. */
const ATTEMPTS = 5;

/** Somebody else has changed the object since the user began to edit it. */
export class ChangedMeanwhile extends Error {
  override name = "ChangedMeanwhile";
  /** The fields that the other person or program has changed. */
  readonly causes: NonNullable<Problem["causes"]>;
  readonly theirs: KubeObject;
  /** `theirs` with the user's changes merged into it. */
  readonly merged: KubeObject;

  constructor(message: string, causes: NonNullable<Problem["causes"]>, theirs: KubeObject, merged: KubeObject, options?: ErrorOptions) {
    super(message, options);
    this.causes = causes;
    this.theirs = theirs;
    this.merged = merged;
  }
}

/**
 * Replaces an object by what the user has made of it. Controllers write the status all the time, so a change of nothing else is no
 * conflict.
 * @returns the command that does the same, and what happened
 * @throws ApiError, ChangedMeanwhile, UsageError
 */
export async function edit(api: ApiServer, before: KubeObject, after: KubeObject): Promise<{ command: string; message: string }> {
  const identity = ({ apiVersion, kind, metadata }: KubeObject) => [apiVersion, kind, metadata?.namespace, metadata?.name];
  if (!jsonEqual(identity(before), identity(after)))
    throw new UsageError("apiVersion, kind, namespace and name of an object can't be changed");
  const type = typeOf(before, await api.kinds());
  const { namespace, name } = before.metadata;
  const command = `kubectl edit ${resourceOf(type)} ${name}${namespace ? ` -n ${namespace}` : ""}`;
  const subject = `${resourceOf({ ...type, resource: type.kind.toLowerCase() })}/${name}`;
  if (jsonEqual(before, after)) return { command, message: `${subject}: nothing was changed` };
  let wanted = after;
  for (let attempt = 1; ; attempt++) {
    try {
      await api.replace(type, wanted);
      return { command, message: `${subject} edited` };
    } catch (error) {
      if (!isApiError(error, "Conflict")) throw error;
      const current = withoutManagers(await api.get(type, before.metadata));
      const merged = applyMergePatch(current, createMergePatch(before, after)) as KubeObject;
      const others = changesOf(before, current);
      if (others.length > 0 || attempt === ATTEMPTS)
        throw new ChangedMeanwhile((error as ApiError).message, others, current, merged, { cause: error });
      wanted = merged;
    }
  }
}

/** Leaves out metadata.managedFields, as kubectl does. */
export function withoutManagers(object: KubeObject): KubeObject {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/** Fields that the cluster itself writes. */
const OWN = /^(status|metadata\.(resourceVersion|generation|uid|creationTimestamp))(\.|$)/;

/** Returns the fields in which two versions of an object differ, each with its new value. */
function changesOf(before: KubeObject, after: KubeObject): { field: string; message: string }[] {
  const walk = (patch: object, path: string): { field: string; message: string }[] =>
    Object.entries(patch).flatMap(([key, value]) => {
      const field = path ? `${path}.${key}` : key;
      if (OWN.test(field)) return [];
      if (value !== null && typeof value === "object" && !Array.isArray(value)) return walk(value, field);
      return [{ field, message: value === null ? "-" : JSON.stringify(value) }];
    });
  return walk(createMergePatch(before, after), "");
}
