/**
 * Prepares and validates objects before they are stored: system metadata, the kind's strategy, and
 * validation (upstream: apiserver/pkg/registry/rest).
 */

import { incrementInt64, rfc3339 } from "@flotilla/base";
import type {
  ResourceDefinition,
  Strategy,
  UpdateStrategy,
  ValidationContext,
  WritableMetadata,
  WriteContext,
} from "./definition.ts";
import { FieldErrors, invalidError } from "./field-error.ts";
import { cloneJson, jsonEqual } from "./json-equal.ts";
import { firstMessages } from "./limits.ts";
import {
  FOREGROUND_FINALIZER,
  ORPHAN_FINALIZER,
  validateFinalizerDomains,
  validateMeta,
  validateMetaUpdate,
} from "./meta/validate.ts";
import { emptyStruct } from "./schema/conform.ts";
import { getStruct } from "./schema/schema.ts";
import { semanticEqual } from "./schema/semantic-equal.ts";
import { type ApiError, apiError, errorWithoutReason } from "./status.ts";
import { withoutUnset } from "./stored-form.ts";
import type { Int64, KubeObject, ObjectMeta } from "./types.ts";

const MAX_GENERATED_NAME_BASE = 58;
const GENERATED_SUFFIX_LENGTH = 5;
/** The end of the year 9999. RFC 3339 has no later times. */
const LAST_TIME_MS = Date.UTC(10_000, 0) - 1000;

/** The decoded DeleteOptions (meta.k8s.io/v1) of a DELETE request. */
export interface DeleteOptionsBody {
  gracePeriodSeconds?: Int64;
  preconditions?: { uid?: string; resourceVersion?: string };
  orphanDependents?: boolean;
  propagationPolicy?: string;
  dryRun?: string[];
}

export type DeleteDecision =
  /** Delete the object from etcd now. The response carries `object`. */
  | { action: "remove"; object: KubeObject }
  /** Store `object`, marked for deletion, because it has finalizers or a grace period. */
  | { action: "mark"; object: KubeObject }
  /** The object is already terminating, so there is nothing to store. */
  | { action: "none"; object: KubeObject };

export function applyDefaults(def: ResourceDefinition, obj: KubeObject): void {
  def.defaults(obj);
}

/**
 * Checks that the name and the namespace in the body agree with the URL. A missing namespace is
 * filled in, and one that the kind doesn't have is removed.
 * @throws ApiError BadRequest
 */
export function checkIdentity(
  def: ResourceDefinition,
  obj: KubeObject,
  url: { namespace: string; name?: string },
): void {
  const meta = (obj.metadata ??= {});
  if (def.namespaced) {
    meta.namespace ||= url.namespace;
    if (meta.namespace !== url.namespace) {
      throw apiError(
        "BadRequest",
        "the namespace of the provided object does not match the namespace sent on the request",
      );
    }
  } else {
    delete meta.namespace;
  }
  if (url.name === undefined) return;
  if (!meta.name) {
    throw apiError(
      "BadRequest",
      `the name of the object (${url.name} based on URL) was undeterminable: name must be provided`,
    );
  }
  if (meta.name !== url.name) {
    throw apiError(
      "BadRequest",
      `the name of the object (${meta.name}) does not match the name on the URL (${url.name})`,
    );
  }
}

/**
 * Clears the system fields that a client may not set on a new object. Runs before managed fields
 * are computed.
 */
export function removeSystemFields(meta: ObjectMeta): void {
  delete meta.creationTimestamp;
  delete meta.uid;
  delete meta.deletionTimestamp;
  delete meta.deletionGracePeriodSeconds;
  delete meta.selfLink;
}

/**
 * Checks that a new object has no resourceVersion. Non-numeric values are ignored, as in upstream.
 * @throws ApiError without a reason
 */
export function requireNoVersion({ resourceVersion = "" }: ObjectMeta): void {
  if (/^0*[1-9]\d*$/.test(resourceVersion)) {
    throw errorWithoutReason("resourceVersion should not be set on objects to be created");
  }
}

/** An object that is about to be stored. */
export interface Write {
  object: KubeObject;
  /** The stored object, on update. */
  old?: KubeObject | undefined;
  subresource?: string | undefined;
}

/**
 * Prepares a new object for storage: sets the system metadata, runs the kind's strategy, and
 * validates the object.
 * @returns messages for Warning headers
 * @throws ApiError Invalid, with a cause for each field
 */
export function beforeCreate(
  def: ResourceDefinition,
  obj: KubeObject,
  ctx: WriteContext,
): string[] {
  return beforeWrite(def, { object: obj }, ctx);
}

/**
 * Prepares an updated object for storage, also after a subresource update. The caller has already
 * compared the resourceVersions, so metadata.resourceVersion stays as the client sent it.
 * @param old the stored object
 * @returns messages for Warning headers
 * @throws ApiError Invalid, with a cause for each field
 */
export function beforeUpdate(
  def: ResourceDefinition,
  subresource: string | undefined,
  obj: KubeObject,
  old: KubeObject,
  ctx: WriteContext,
): string[] {
  return beforeWrite(def, { object: obj, old, subresource }, ctx);
}

function beforeWrite(def: ResourceDefinition, write: Write, ctx: WriteContext): string[] {
  const warnings = prepareWrite(def, write, ctx);
  validateWrite(def, write, ctx);
  return firstMessages([...warnings, ...finishWrite(def, write)]);
}

/**
 * Prepares an object for a write, in place. This is the first step of `beforeCreate` and
 * `beforeUpdate`.
 * @returns its warnings, unless `ctx.warn` takes them
 */
export function prepareWrite(
  def: ResourceDefinition,
  { object, old, subresource }: Write,
  ctx: WriteContext,
): string[] {
  if (!old) return prepareCreate(def, object, ctx);
  prepareUpdate(def, subresource, object, old, ctx);
  return [];
}

/**
 * Validates a prepared object. This second step changes nothing, so it can be interrupted, and
 * repeated on a copy.
 * @throws ApiError Invalid, with a cause for each field
 */
export function validateWrite(
  def: ResourceDefinition,
  { object, old, subresource }: Write,
  ctx: ValidationContext,
): void {
  if (old) {
    validateUpdate(def, subresource, object, old, ctx);
  } else {
    validateCreate(def, object);
  }
}

/**
 * Completes a valid object, as the last step of a write.
 * @returns messages for Warning headers
 */
export function finishWrite(
  def: ResourceDefinition,
  { object, old, subresource }: Write,
): string[] {
  const { strategy } = resolveStrategy(def, subresource);
  strategy.finish?.(object, old);
  return firstMessages(strategy.warnings?.(object, old) ?? []);
}

function prepareCreate(def: ResourceDefinition, obj: KubeObject, ctx: WriteContext): string[] {
  const { strategy } = def;

  const meta = (obj.metadata ??= {});
  meta.uid = ctx.newUid();
  meta.creationTimestamp = rfc3339(ctx.nowMs);
  if (!meta.name && meta.generateName) {
    meta.name =
      meta.generateName.slice(0, MAX_GENERATED_NAME_BASE) +
      ctx.randomSuffix(GENERATED_SUFFIX_LENGTH);
  }

  if (hasStatus(def) && !strategy.keepsStatusOnCreate) resetStatus(def, obj, undefined);
  const warnings: string[] = [];
  strategy.prepareForCreate?.(obj, ctx, (text) =>
    ctx.warn ? ctx.warn(text) : warnings.push(text),
  );
  if (strategy.tracksGeneration === true) meta.generation = 1;
  return warnings;
}

function validateCreate(def: ResourceDefinition, obj: KubeObject): void {
  const { strategy } = def;
  const meta = obj.metadata;
  const errors: FieldErrors = new FieldErrors(() => invalidObject(def, obj, errors));
  const { checksMetadata = "first" } = strategy;
  const checkMetadata = () => {
    validateMeta(def, meta, errors);
    validateFinalizerDomains(def, meta, errors);
  };

  if (checksMetadata === "first") checkMetadata();
  strategy.validate?.(obj, errors);
  if (checksMetadata === "second") checkMetadata();
  strategy.validateCreate?.(obj, errors);
  if (checksMetadata === "last" && errors.empty) checkMetadata();
  if (!errors.empty) throw invalidObject(def, obj, errors);
}

function prepareUpdate(
  def: ResourceDefinition,
  subresource: string | undefined,
  obj: KubeObject,
  old: KubeObject,
  ctx: WriteContext,
): void {
  copySystemMeta(obj, old);
  const { strategy, style, fixedMetadata = [] } = resolveStrategy(def, subresource);
  if (style === "status") {
    keepAllButStatus(obj, old, fixedMetadata);
  }
  // Other subresources (approval, resize) decide for themselves which fields may change.
  else if (style === "main" && hasStatus(def)) {
    resetStatus(def, obj, old);
  }
  strategy.prepareForUpdate?.(obj, old, ctx);
  if (style !== "status") bumpGeneration(def, obj, old);
}

function validateUpdate(
  def: ResourceDefinition,
  subresource: string | undefined,
  obj: KubeObject,
  old: KubeObject,
  ctx: ValidationContext,
): void {
  const { strategy, style } = resolveStrategy(def, subresource);
  const errors: FieldErrors = new FieldErrors(() => invalidObject(def, obj, errors));
  validateMeta(def, obj.metadata, errors);
  validateMetaUpdate(obj, old, errors);
  validateFinalizerDomains(def, obj.metadata, errors);

  const updateFirst = def.strategy.checksUpdateFirst ?? false;
  if (updateFirst) strategy.validateUpdate?.(obj, old, errors, ctx);
  if (style === "main") (strategy as Strategy).validate?.(obj, errors);
  if (!updateFirst) strategy.validateUpdate?.(obj, old, errors, ctx);

  const remaining = errors.withoutStored(old);
  if (!remaining.empty) throw invalidObject(def, obj, remaining);
}

const invalidObject = (def: ResourceDefinition, obj: KubeObject, errors: FieldErrors): ApiError =>
  invalidError(def.storage?.group ?? def.group, def.kind, obj.metadata.name ?? "", errors);

function resolveStrategy(
  def: ResourceDefinition,
  subresource: string | undefined,
): {
  strategy: UpdateStrategy;
  style: "main" | "status" | "object";
  fixedMetadata?: readonly WritableMetadata[] | undefined;
} {
  const found = subresource
    ? def.subresources.find((candidate) => candidate.name === subresource)
    : undefined;
  if (!found || found.style === "scale") return { strategy: def.strategy, style: "main" };
  return {
    strategy: found.strategy ?? {},
    style: found.style === "status" ? "status" : "object",
    fixedMetadata: found.fixedMetadata,
  };
}

const hasStatus = (def: ResourceDefinition): boolean =>
  def.subresources.some((subresource) => subresource.style === "status");

/** Restores the stored status, because a write to the object itself can't change it. */
function resetStatus(def: ResourceDefinition, obj: KubeObject, old: KubeObject | undefined): void {
  if (old?.["status"] !== undefined) {
    obj["status"] = old["status"];
  } else if (obj["status"] !== undefined) {
    obj["status"] = emptyStatus(def);
  }
}

/**
 * Returns the status of a new object. It has the counts that upstream writes even if they are zero.
 */
export const emptyStatus = (def: ResourceDefinition): unknown =>
  def.custom ? {} : (emptyStruct(getStruct(def.schema))["status"] ?? {});

/**
 * Restores what a write to the status can't change: all fields but the status and the metadata, and
 * the `fixed` parts of the metadata.
 */
function keepAllButStatus(
  obj: KubeObject,
  old: KubeObject,
  fixed: readonly WritableMetadata[],
): void {
  for (const key of Object.keys(obj)) {
    if (key !== "metadata" && key !== "status" && old[key] === undefined) delete obj[key];
  }
  for (const key of Object.keys(old)) {
    if (key !== "metadata" && key !== "status") obj[key] = old[key];
  }
  for (const name of fixed) {
    if (old.metadata[name]) {
      Object.assign(obj.metadata, { [name]: old.metadata[name] });
    } else {
      delete obj.metadata[name];
    }
  }
}

export function conflict(def: ResourceDefinition, obj: KubeObject, problem: string): ApiError {
  const qualified = def.group === "" ? def.resource : `${def.resource}.${def.group}`;
  const { name = "" } = obj.metadata;
  return apiError(
    "Conflict",
    `Operation cannot be fulfilled on ${qualified} ${JSON.stringify(name)}: ${problem}`,
    {
      name,
      ...(def.group ? { group: def.group } : {}),
      kind: def.resource,
    },
  );
}

const SYSTEM_FIELDS = ["creationTimestamp", "generation"] as const;
/**
 * Clients may leave out these fields of the metadata, but another value is an error (see
 * validateMetaUpdate).
 */
const IDENTITY_FIELDS = ["uid", "deletionTimestamp", "deletionGracePeriodSeconds"] as const;

/**
 * Copies the metadata that clients can't change from the stored object. The body may lack it or
 * have an old copy of it.
 */
function copySystemMeta(obj: KubeObject, old: KubeObject): void {
  const meta = obj.metadata as Record<string, unknown>;
  for (const field of SYSTEM_FIELDS) {
    if (old.metadata[field] !== undefined) {
      meta[field] = old.metadata[field];
    } else if (field in meta) {
      delete meta[field];
    }
  }
  for (const field of IDENTITY_FIELDS) {
    if (old.metadata[field] !== undefined) meta[field] ??= old.metadata[field];
  }
  // An update can never undo a deletion.
  if (old.metadata.deletionTimestamp) meta["deletionTimestamp"] = old.metadata.deletionTimestamp;
}

function bumpGeneration(def: ResourceDefinition, obj: KubeObject, old: KubeObject): void {
  if (!def.strategy.tracksGeneration) return;
  const { specChanged } = def.strategy;
  const specDiffers = () =>
    differs(obj, old) && (def.custom !== undefined || differsSemantically(def, obj, old));
  const changed = specChanged ? specChanged(obj, old) : specDiffers();
  const { generation = 0 } = old.metadata;
  const next = changed ? incrementInt64(generation) : generation;
  if (next > 0) obj.metadata.generation = next;
}

const OUTSIDE_SPEC = new Set(["metadata", "status", "kind", "apiVersion"]);

function differs(obj: KubeObject, old: KubeObject): boolean {
  const keys = new Set([...Object.keys(obj), ...Object.keys(old)]);
  for (const key of keys) if (!OUTSIDE_SPEC.has(key) && !jsonEqual(obj[key], old[key])) return true;
  return false;
}

/**
 * Returns whether the specs of two objects differ. Upstream's semantic equality treats empty and
 * nil lists as equal, and compares quantities by value.
 */
function differsSemantically(def: ResourceDefinition, obj: KubeObject, old: KubeObject): boolean {
  const getSpec = (of: KubeObject) =>
    Object.fromEntries(
      Object.entries(withoutUnset(def, of)).filter(([key]) => !OUTSIDE_SPEC.has(key)),
    );
  return !semanticEqual(def.schema, getSpec(obj), getSpec(old));
}

/**
 * Returns what a DELETE does to the stored object `live`, without changing `live`.
 * @throws ApiError Conflict if a precondition fails
 */
export function beforeDelete(
  def: ResourceDefinition,
  live: KubeObject,
  options: DeleteOptionsBody,
  ctx: WriteContext,
): DeleteDecision {
  checkPreconditions(def, live, options);

  const { strategy } = def;
  const finalizers = finalizersFor(def, live, options);
  const isBlocked = finalizers.length > 0 || (strategy.holdsDeletion?.(live) ?? false);
  const { deletionTimestamp, deletionGracePeriodSeconds: runningSeconds = 0 } = live.metadata;

  if (deletionTimestamp !== undefined && strategy.holdsDeletion?.(live)) {
    return { action: "none", object: live };
  }

  if (deletionTimestamp !== undefined && runningSeconds > 0) {
    // During the grace period, only a request for a shorter one changes anything.
    const { gracePeriodSeconds: requestedSeconds = runningSeconds } = options;
    const shorterSeconds = requestedSeconds < 0 ? 1 : requestedSeconds;
    if (shorterSeconds >= runningSeconds) return { action: "none", object: live };
    return {
      action: isBlocked || shorterSeconds > 0 ? "mark" : "remove",
      object: marked(def, live, finalizers, shorterSeconds, ctx),
    };
  }

  if (deletionTimestamp !== undefined) {
    if (!isBlocked) return { action: "remove", object: live };
    if (jsonEqual(finalizers, live.metadata.finalizers ?? [])) {
      return { action: "none", object: live };
    }
    return { action: "mark", object: marked(def, live, finalizers, 0, ctx) };
  }

  const graceSeconds = strategy.gracePeriodSeconds?.(live, options.gracePeriodSeconds) ?? 0;
  // Clients read the deletion time from a pod's final state. Other kinds aren't marked before they
  // are removed.
  if (!isBlocked && graceSeconds === 0) {
    return {
      action: "remove",
      object: strategy.gracePeriodSeconds ? marked(def, live, [], 0, ctx) : live,
    };
  }
  return { action: "mark", object: marked(def, live, finalizers, graceSeconds, ctx) };
}

function marked(
  def: ResourceDefinition,
  live: KubeObject,
  finalizers: string[],
  graceSeconds: Int64,
  ctx: WriteContext,
): KubeObject {
  const object = cloneJson(live);
  const { metadata } = object;
  if (finalizers.length > 0) {
    metadata.finalizers = finalizers;
  } else {
    delete metadata.finalizers;
  }
  const wasTerminating = metadata.deletionTimestamp !== undefined;
  const { endMs, periodSeconds } = computeGracePeriod(metadata, graceSeconds, ctx.nowMs);
  metadata.deletionTimestamp = rfc3339(Math.min(endMs, LAST_TIME_MS));
  metadata.deletionGracePeriodSeconds = periodSeconds;
  // Kinds that mark their deletion in their own way keep their generation.
  if (
    !wasTerminating &&
    !def.strategy.markDeleted &&
    metadata.generation &&
    metadata.generation > 0
  ) {
    metadata.generation = incrementInt64(metadata.generation);
  }
  def.strategy.markDeleted?.(object);
  return object;
}

/**
 * Returns the deletion deadline and grace period. If the object was already terminating, the period
 * counts from the first deletion.
 */
function computeGracePeriod(
  { deletionTimestamp, deletionGracePeriodSeconds: before = 0 }: ObjectMeta,
  requestedSeconds: Int64,
  nowMs: number,
) {
  if (deletionTimestamp === undefined) {
    return { endMs: nowMs + Number(requestedSeconds) * 1000, periodSeconds: requestedSeconds };
  }
  const endMs = Date.parse(deletionTimestamp) - (Number(before) - Number(requestedSeconds)) * 1000;
  if (requestedSeconds >= before || endMs >= nowMs) {
    return { endMs, periodSeconds: requestedSeconds };
  }
  // A shortened period may have elapsed already. Only a period of 0 removes the object without
  // waiting for its kubelet, so others get one second.
  return { endMs: nowMs, periodSeconds: requestedSeconds === 0 ? 0 : 1 };
}

function checkPreconditions(
  def: ResourceDefinition,
  live: KubeObject,
  { preconditions }: DeleteOptionsBody,
): void {
  const { uid, resourceVersion } = live.metadata;
  if (isNamespace(def)) return checkNamespacePreconditions(def, live, preconditions);
  if (preconditions?.uid !== undefined && preconditions.uid !== uid) {
    const problem = `the UID in the precondition (${preconditions.uid}) does not match the UID in record (${uid})`;
    throw kindConflict(
      def,
      live,
      `${problem}. The object might have been deleted and then recreated`,
    );
  }
  if (
    preconditions?.resourceVersion !== undefined &&
    preconditions.resourceVersion !== resourceVersion
  ) {
    const requested = preconditions.resourceVersion;
    const problem = `the ResourceVersion in the precondition (${requested}) does not match the ResourceVersion in record (${resourceVersion})`;
    throw kindConflict(def, live, `${problem}. The object might have been modified`);
  }
}

/** Returns whether the resource is `namespaces`. Upstream has separate code for their deletion. */
const isNamespace = ({ group, resource }: ResourceDefinition): boolean =>
  group === "" && resource === "namespaces";

function checkNamespacePreconditions(
  def: ResourceDefinition,
  live: KubeObject,
  preconditions: DeleteOptionsBody["preconditions"] = {},
): void {
  for (const [name, key] of [
    ["UID", "uid"],
    ["ResourceVersion", "resourceVersion"],
  ] as const) {
    const requested = preconditions[key];
    const current = live.metadata[key];
    if (requested !== undefined && requested !== current) {
      throw conflict(
        def,
        live,
        `Precondition failed: ${name} in precondition: ${requested}, ${name} in object meta: ${current}`,
      );
    }
  }
}

/**
 * Returns a conflict about a precondition. Here upstream's message names the kind ("Pod") and not
 * the resource ("pods").
 */
const kindConflict = (def: ResourceDefinition, live: KubeObject, problem: string): ApiError =>
  conflict({ ...def, group: def.storage?.group ?? def.group, resource: def.kind }, live, problem);

/**
 * Returns the object's finalizers with the garbage collector's finalizers set according to the
 * propagation policy (upstream: deletionFinalizersForGarbageCollection).
 */
function finalizersFor(
  def: ResourceDefinition,
  live: KubeObject,
  options: DeleteOptionsBody,
): string[] {
  const current = live.metadata.finalizers ?? [];
  const requested = def.strategy.ignoresPropagation
    ? "Background"
    : (getPropagationPolicy(options) ?? defaultPropagation(def, current));
  if (requested === undefined) return [...current];
  const others = current.filter(
    (finalizer) => finalizer !== ORPHAN_FINALIZER && finalizer !== FOREGROUND_FINALIZER,
  );
  if (requested !== "Orphan" && requested !== "Foreground") return others;
  const expected = requested === "Orphan" ? ORPHAN_FINALIZER : FOREGROUND_FINALIZER;
  return current.includes(expected) ? [...current] : [...others, expected];
}

function getPropagationPolicy({
  propagationPolicy,
  orphanDependents,
}: DeleteOptionsBody): string | undefined {
  return (
    propagationPolicy ??
    (orphanDependents === undefined ? undefined : orphanDependents ? "Orphan" : "Background")
  );
}

/**
 * Returns the kind's default policy, which counts only if the object has no finalizer of the
 * garbage collector yet.
 */
function defaultPropagation(
  def: ResourceDefinition,
  current: readonly string[],
): string | undefined {
  if (current.includes(ORPHAN_FINALIZER) || current.includes(FOREGROUND_FINALIZER)) {
    return undefined;
  }
  return def.strategy.orphansByDefault ? "Orphan" : undefined;
}

/**
 * Returns whether an update completes the object's deletion, because it is terminating and has no
 * finalizers or grace period left.
 */
export function finishesDeletion(def: ResourceDefinition, obj: KubeObject): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds, finalizers } = obj.metadata;
  if (
    deletionTimestamp === undefined ||
    (finalizers?.length ?? 0) > 0 ||
    def.strategy.holdsDeletion?.(obj)
  ) {
    return false;
  }
  return (deletionGracePeriodSeconds ?? 0) === 0;
}
