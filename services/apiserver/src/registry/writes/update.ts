import {
  type ApiError,
  apiError,
  applyDefaults,
  checkIdentity,
  cloneJson,
  decodeBody,
  finishesDeletion,
  jsonEqual,
  type KubeObject,
  type ResourceDefinition,
  runWithPauses,
  spansVersions,
  trackAcrossVersions,
  trackInSteps,
  withNulls,
  withoutUnset,
} from "@flotilla/api";
import { admissionAttributes } from "../../admission/attributes.ts";
import { type Reservation, reserving } from "../../admission/reservation.ts";
import type { Call } from "../../request/call.ts";
import {
  conflict,
  describeMismatch,
  failedPrecondition,
  MODIFIED,
  methodNotAllowed,
} from "../../request/errors.ts";
import { pacer } from "../../request/pacer.ts";
import { entryReply, type Reply } from "../../request/reply.ts";
import type { RequestInfo } from "../../request/request-info.ts";
import type { Attempt } from "../../storage/compare-and-swap.ts";
import type { Entry } from "../../storage/entry.ts";
import { findHook } from "../../storage/hooks.ts";
import { formatKey, getStorageKey } from "../../storage/keys.ts";
import { toServedEntry } from "../../storage/views.ts";
import { type ServerContext, writeContext } from "../context.ts";
import { type WriteOptions, writeOptions } from "../options.ts";
import { compareAndSwap } from "./compare-and-swap.ts";
import { checkVersion, createInstead, getDecodeOptions } from "./create.ts";
import { dedupOwners } from "./owners.ts";
import { recordTrace } from "./trace-context.ts";
import { removeObject, writeObject } from "./transaction.ts";
import { upsert } from "./upsert.ts";
import { prepareAndValidate, runValidation } from "./validated.ts";

/** What the JSON of an object contains if one of its fields has no value. */
const UNSET = [Buffer.from(":null"), Buffer.from(":[]")];

/**
 * Returns the new object for the current one. If another client changes
 * the object first, it is called again. It must not modify `current`.
 */
export type Transform = (
  current: KubeObject,
) => Promise<{ object: KubeObject; applied?: boolean }> | { object: KubeObject; applied?: boolean };

export async function update(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
): Promise<Reply> {
  const { namespace, name, subresource } = call.info;
  if (name === "" || (def.namespaced && namespace === "")) throw methodNotAllowed();

  const options = writeOptions(call);
  const body = await call.body();

  const read = (warnings: string[]) => {
    const decoded = decodeBody(def, body, getDecodeOptions(call, options));
    warnings.push(...decoded.warnings);
    checkIdentity(def, decoded.object, { namespace, name });
    // Upstream removes duplicate owners from the body of a PUT immediately, but from the result of
    // a patch only after admission.
    dedupOwners(decoded.object, warnings, { afterAdmission: false });
    return decoded.object;
  };

  // An attempt to write the object changes it, so further attempts read the body again.
  const pace = pacer(ctx.clock);
  let unused: KubeObject | undefined = read(call.warnings);
  await pace();

  const next = () => {
    const object = unused ?? read([]);
    unused = undefined;
    return { object };
  };
  const write = () => modify(ctx, call, def, options, next);
  if (!def.strategy.allowCreateOnUpdate || subresource !== "") return write();

  return upsert(write, () => {
    const decoded = next();
    const { uid } = decoded.object.metadata;
    if (uid) {
      throw uidMismatch(
        def,
        name,
        formatKey(getStorageKey(def, namespace, name), options.dryRun),
        uid,
        "",
      );
    }
    return createInstead(ctx, call, def, decoded, options);
  });
}

/**
 * Updates an object. `transform` returns the new version, which then passes defaulting, admission
 * and validation like any update.
 */
export async function modify(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
  options: WriteOptions,
  transform: Transform,
): Promise<Reply> {
  const { namespace, name } = call.info;
  const warnings = call.warnings.length;
  return compareAndSwap(ctx, def, namespace, name, (stored) => {
    // The client gets only the warnings of the last attempt.
    call.warnings.length = warnings;
    return reserving((reservation) =>
      attemptUpdate(ctx, call, def, options, transform, stored, reservation),
    );
  });
}

async function attemptUpdate(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
  options: WriteOptions,
  transform: Transform,
  stored: Entry,
  reservation: Reservation,
): Promise<Attempt<Reply>> {
  const { namespace, name, subresource } = call.info;
  const entry = await toServedEntry(def, stored);
  const pace = pacer(ctx.clock);

  // Strategies copy fields of the old object into the new one and mutate them. So this is a copy,
  // since other requests read the same cached entry.
  const hasUnset = UNSET.some((text) => entry.json.includes(text));
  const old = hasUnset ? withoutUnset(def, entry.object) : cloneJson(entry.object);
  await pace();

  const { object, applied } = await transform(old);
  await pace();

  const { dryRun } = options;
  checkPreconditions(def, object, formatKey(stored.key, dryRun), old, call.info);
  const context = writeContext(ctx, namespace, call);
  const attributes = admissionAttributes(call, {
    operation: "UPDATE",
    definition: def,
    namespace,
    name,
    subresource,
    dryRun,
    reservation,
  });

  applyDefaults(def, object);
  const write = {
    manager: options.manager,
    nowMs: context.nowMs,
    ...(subresource === "" ? {} : { subresource }),
  };
  // As in create, fields that admission and the strategy add belong to no field manager.
  if (!applied && spansVersions(def, object, old)) {
    await trackAcrossVersions(def, object, old, write, pace);
  } else if (!applied) {
    await runWithPauses(trackInSteps(def, object, old, write), pace);
  }

  await ctx.admission.mutate(attributes, object, old);
  await pace();

  // A no-op write keeps the managedFields timestamps, because it isn't stored. A dry run returns
  // the same timestamps.
  if (
    dryRun &&
    old.metadata.managedFields &&
    equalIgnoringTimestamps(withoutUnset(def, object), withoutUnset(def, entry.object))
  ) {
    object.metadata.managedFields = old.metadata.managedFields;
  }

  dedupOwners(object, call.warnings, { afterAdmission: true });
  const validate = () => prepareAndValidate(ctx, def, { object, old, subresource }, context);
  if (subresource !== "") call.warnings.push(...(await validate()));
  const draft =
    subresource === ""
      ? await runValidation(ctx, def, object, old, attributes, validate)
      : undefined;
  await pace();

  await ctx.admission.validate(attributes, draft?.object ?? object, old);
  await pace();

  const reply = (of: KubeObject, at?: Entry): Reply => ({
    type: "object",
    code: 200,
    definition: def,
    object: of,
    ...(at ? { entry: at } : {}),
  });

  // If this update removes the last finalizer of a deleted object, the object can be removed now.
  const removes = old.metadata.deletionTimestamp !== undefined && finishesDeletion(def, object);
  if (dryRun) {
    await findHook(ctx.hooks, def)?.beforeDryRun?.(object, old);
    const metadata = { ...object.metadata, resourceVersion: entry.object.metadata.resourceVersion };
    return { result: reply(withNulls(def, { ...object, metadata }, !removes)), unchanged: false };
  }
  if (removes) return removeFinalized(ctx, def, stored, old, draft?.object ?? object, reply);

  // An update that changes nothing is not written, unless the stored value is encrypted with an old
  // key and so needs a new one, or upstream would fill in defaults now.
  const isSame =
    equalIgnoringTimestamps(object, entry.object) ||
    (hasUnset &&
      equalIgnoringTimestamps(withoutUnset(def, object), withoutUnset(def, entry.object)));
  const persistsDefaults = stored.isFirst && def.strategy.hasUnpersistedDefaults?.(old) === true;
  const mustBeWritten =
    stored.stale || persistsDefaults || def.strategy.isAlwaysWritten?.(object) === true;
  if (isSame && !mustBeWritten) return { result: entryReply(200, def, entry), unchanged: true };

  recordTrace(ctx, def, object, old);
  const result = await writeObject(ctx, def, object, {
    stored,
    old,
    reservation,
    mayDropManagers: !applied,
    draft,
  });
  if (!result.ok) return { newer: result.current };
  return { result: entryReply(200, def, await toServedEntry(def, result.entry)), unchanged: false };
}

/**
 * Returns the error for a failed UID precondition.
 * @param uid the UID that the client expects. The object has `actual` instead, or doesn't exist
 */
function uidMismatch(
  def: ResourceDefinition,
  name: string,
  key: string,
  uid: string,
  actual: string,
): ApiError {
  return failedPrecondition(def, name, key, describeMismatch("UID", uid, actual));
}

function checkPreconditions(
  def: ResourceDefinition,
  object: KubeObject,
  key: string,
  old: KubeObject,
  { verb, subresource }: RequestInfo,
): void {
  const name = old.metadata.name!;
  const { uid, resourceVersion } = object.metadata;

  // For patches, validation checks that the UID stays the same.
  if (verb === "update" && uid && uid !== old.metadata.uid) {
    throw uidMismatch(def, name, key, uid, old.metadata.uid!);
  }

  checkVersion(object.metadata);
  if (resourceVersion && resourceVersion !== "0") {
    if (resourceVersion !== old.metadata.resourceVersion) throw conflict(def, name, MODIFIED);
  } else if (
    def.strategy.allowUnconditionalUpdate === false &&
    (subresource === "" || subresource === "status")
  ) {
    const message = "Invalid value: 0: must be specified for an update";
    throw apiError(
      "Invalid",
      `${def.group === "" ? def.resource : `${def.resource}.${def.group}`} ${JSON.stringify(name)} is invalid: metadata.resourceVersion: ${message}`,
      {
        name,
        ...(def.group === "" ? {} : { group: def.group }),
        kind: def.resource,
        causes: [{ reason: "FieldValueInvalid", message, field: "metadata.resourceVersion" }],
      },
    );
  }
}

async function removeFinalized(
  ctx: ServerContext,
  def: ResourceDefinition,
  stored: Entry,
  old: KubeObject,
  object: KubeObject,
  reply: (of: KubeObject) => Reply,
): Promise<Attempt<Reply>> {
  const result = await removeObject(ctx, def, stored, old);
  if (!result.ok) return { newer: result.current };
  const removed = {
    ...object,
    metadata: { ...object.metadata, resourceVersion: String(result.revision) },
  };
  return { result: reply(withNulls(def, removed, false)), unchanged: false };
}

/**
 * Returns whether two versions of an object are equal. Times in managedFields are ignored, since
 * every update writes new ones. What isn't stored doesn't count either.
 */
function equalIgnoringTimestamps(object: KubeObject, old: KubeObject): boolean {
  const strip = ({
    resourceVersion: _,
    selfLink: __,
    managedFields,
    ...metadata
  }: KubeObject["metadata"]) => ({
    ...metadata,
    managedFields: (managedFields ?? []).map(({ time: ___, ...rest }) => rest),
  });
  // Most updates change something outside of the metadata, which is faster to detect.
  return (
    jsonEqual({ ...object, metadata: old.metadata }, old) &&
    jsonEqual(strip(object.metadata), strip(old.metadata))
  );
}
