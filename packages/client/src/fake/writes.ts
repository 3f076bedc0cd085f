import {
  apiError,
  applyDefaults,
  applyPatch,
  applyServerSide,
  beforeCreate,
  beforeUpdate,
  checkIdentity,
  finishesDeletion,
  jsonEqual,
  type KubeObject,
  type ResourceDefinition,
  type WriteContext,
} from "@flotilla/api";
import { decodeTree } from "@flotilla/api/decode.ts";
import { assert } from "@flotilla/base";
import type { Patch, PatchOptions } from "../client.ts";

/** What a write does to the stored object. */
export type Written = { kind: "unchanged" | "stored" | "removed"; object: KubeObject };

/** Returns the object as the server reads it from a request. Unknown fields are errors. */
export function decodeReceived(def: ResourceDefinition, object: unknown): KubeObject {
  return decodeTree(def, JSON.parse(JSON.stringify(object)), "Strict").object;
}

/**
 * Returns a new object as the server stores it.
 * @throws ApiError Invalid
 */
export function applyCreate(
  def: ResourceDefinition,
  object: KubeObject,
  context: WriteContext,
): KubeObject {
  checkIdentity(def, object, { namespace: context.namespace });
  applyDefaults(def, object);
  beforeCreate(def, object, context);
  return object;
}

/**
 * Returns an object that tests store as if it had always existed. It keeps its status and all of
 * its metadata.
 */
export function applySeed(
  def: ResourceDefinition,
  object: KubeObject,
  context: WriteContext,
): KubeObject {
  applyDefaults(def, object);
  const { metadata } = object;
  metadata.uid ??= context.newUid();
  metadata.creationTimestamp ??= new Date(context.nowMs).toISOString().replace(/\.\d+/, "");
  if (def.strategy.tracksGeneration) metadata.generation ??= 1;
  return object;
}

/**
 * Returns the new version of a stored object.
 * @throws ApiError Invalid or Conflict
 */
export function applyUpdate(
  def: ResourceDefinition,
  object: KubeObject,
  old: KubeObject,
  context: WriteContext,
  subresource: string | undefined,
): Written {
  const { name, resourceVersion } = object.metadata;
  if (resourceVersion && resourceVersion !== old.metadata.resourceVersion) {
    const problem =
      "the object has been modified; please apply your changes to the latest version and try again";
    throw apiError(
      "Conflict",
      `Operation cannot be fulfilled on ${def.resource} "${name}": ${problem}`,
      { name, kind: def.resource },
    );
  }
  const before = structuredClone(old);
  applyDefaults(def, object);
  beforeUpdate(def, subresource, object, before, context);
  object.metadata.resourceVersion = old.metadata.resourceVersion;
  if (old.metadata.deletionTimestamp && finishesDeletion(def, object)) {
    return { kind: "removed", object };
  }
  return jsonEqual(object, old) ? { kind: "unchanged", object: old } : { kind: "stored", object };
}

/** Returns the object after a patch, or a new object if server-side apply finds none. */
export function patchObject(
  def: ResourceDefinition,
  old: KubeObject | undefined,
  patch: Patch,
  { fieldManager = "test", force = false, subresource }: PatchOptions,
  nowMs: number,
): KubeObject {
  const body = new TextEncoder().encode(JSON.stringify(patch.body));
  if (patch.type !== "apply") {
    assert(old, "only server-side apply creates objects");
    return applyPatch(def, structuredClone(old), {
      type: patch.type,
      body,
      fieldValidation: "Strict",
    }).object;
  }
  const request = {
    body,
    manager: fieldManager,
    force,
    nowMs,
    ...(subresource ? { subresource } : {}),
  };
  return applyServerSide(def, old && structuredClone(old), request).object;
}
