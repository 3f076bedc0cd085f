import {
  type ApiError,
  applyDefaults,
  checkIdentity,
  cloneJson,
  type Decoded,
  decodeBody,
  errorWithoutReason,
  isAlreadyExists,
  type KubeObject,
  type ObjectMeta,
  type ResourceDefinition,
  removeSystemFields,
  requireNoVersion,
  runWithPauses,
  spansVersions,
  trackAcrossVersions,
  trackInSteps,
  withNulls,
} from "@flotilla/api";
import { admissionAttributes } from "../../admission/attributes.ts";
import { type Reservation, reserving } from "../../admission/reservation.ts";
import { buildAttributes } from "../../authz/attributes.ts";
import type { Call } from "../../request/call.ts";
import { accessDenied, alreadyExists, methodNotAllowed } from "../../request/errors.ts";
import { pacer } from "../../request/pacer.ts";
import { entryReply, type Reply } from "../../request/reply.ts";
import { findHook } from "../../storage/hooks.ts";
import { getCache, getStorageKey } from "../../storage/keys.ts";
import { toServedEntry } from "../../storage/views.ts";
import { type ServerContext, writeContext } from "../context.ts";
import { type WriteOptions, writeOptions } from "../options.ts";
import { dedupOwners } from "./owners.ts";
import { recordTrace } from "./trace-context.ts";
import { writeObject } from "./transaction.ts";
import { prepareAndValidate, runValidation } from "./validated.ts";

/** How many generated names are tried when others already have them (upstream since 1.30). */
const MAX_GENERATED_NAMES = 8;

export async function create(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
): Promise<Reply> {
  if (call.info.name !== "" || (def.namespaced && call.info.namespace === "")) {
    throw methodNotAllowed();
  }
  const options = writeOptions(call);
  const body = await call.body();
  const pace = pacer(ctx.clock);
  const decoded = decodeBody(def, body, getDecodeOptions(call, options));
  call.warnings.push(...decoded.warnings);
  // This comes first, because it adds the metadata that a custom resource may lack.
  checkIdentity(def, decoded.object, { namespace: call.info.namespace });
  removeSystemFields(decoded.object.metadata);
  await pace();
  return createObject(ctx, call, def, decoded, options);
}

export function getDecodeOptions(call: Call, options: WriteOptions) {
  return {
    ...(call.contentType ? { contentType: call.contentType } : {}),
    fieldValidation: options.fieldValidation,
  };
}

/**
 * Creates an object that an update or a server-side apply was sent for, but that doesn't exist yet.
 * @throws ApiError Forbidden if the user may only update or patch such objects
 */
export function createInstead(
  ...[ctx, call, def, decoded, options]: Parameters<typeof createObject>
): Promise<Reply> {
  const info = { ...call.info, verb: "create" };
  const decision = ctx.authorizer.authorize(buildAttributes(call.user, info, call.query));
  if (!decision.allowed) throw accessDenied(call.user, info, decision.reason);
  checkVersion(decoded.object.metadata);
  // The client may still have the resourceVersion of an object that has since been deleted. A dry
  // run echoes it, as in upstream.
  if (!options.dryRun) delete decoded.object.metadata.resourceVersion;
  return createObject(ctx, call, def, decoded, options);
}

/**
 * Checks the resource version of a new object.
 * @throws ApiError without a reason if the version isn't a number
 */
export function checkVersion({ resourceVersion }: ObjectMeta): void {
  if (resourceVersion && !/^\d+$/.test(resourceVersion)) {
    throw errorWithoutReason(
      `strconv.ParseUint: parsing ${JSON.stringify(resourceVersion)}: invalid syntax`,
    );
  }
}

/** Creates an object that is already decoded. */
async function createObject(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
  decoded: Pick<Decoded, "object">,
  options: WriteOptions & { applied?: boolean },
): Promise<Reply> {
  const { object } = decoded;
  const generated = !object.metadata.name && !!object.metadata.generateName;
  for (let attempt = 1; ; attempt++) {
    try {
      return await reserving((reservation) =>
        createOnce(ctx, call, def, generated ? cloneJson(object) : object, options, reservation),
      );
    } catch (error) {
      if (!generated || !isAlreadyExists(error) || attempt >= MAX_GENERATED_NAMES) throw error;
    }
  }
}

async function createOnce(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
  object: KubeObject,
  options: WriteOptions & { applied?: boolean },
  reservation: Reservation,
): Promise<Reply> {
  const { namespace } = call.info;
  const pace = pacer(ctx.clock);
  const context = writeContext(ctx, namespace, call);
  const attributes = admissionAttributes(call, {
    operation: "CREATE",
    definition: def,
    namespace,
    name: object.metadata.name ?? "",
    requestedName: call.info.name,
    dryRun: options.dryRun,
    reservation,
  });

  dedupOwners(object, call.warnings, { afterAdmission: false });
  applyDefaults(def, object);
  await pace();

  // This comes before admission and the strategy, so that the fields they add belong to no field
  // manager.
  const write = { manager: options.manager, nowMs: context.nowMs };
  if (!options.applied && spansVersions(def, object)) {
    await trackAcrossVersions(def, object, undefined, write, pace);
  } else if (!options.applied) {
    await runWithPauses(trackInSteps(def, object, undefined, write), pace);
  }

  await ctx.admission.mutate(attributes, object, undefined);
  await pace();

  dedupOwners(object, call.warnings, { afterAdmission: true });
  const validate = () => prepareAndValidate(ctx, def, { object }, context);
  const draft = await runValidation(ctx, def, object, undefined, attributes, validate);
  await pace();

  await ctx.admission.validate(
    { ...attributes, name: object.metadata.name!, wasNameless: attributes.name === "" },
    draft?.object ?? object,
    undefined,
  );
  await pace();

  if (options.dryRun) {
    if (
      getCache(ctx, def).get(
        getStorageKey(def, object.metadata.namespace ?? "", object.metadata.name!),
      )
    ) {
      throw existsError(ctx, def, object);
    }
    await findHook(ctx.hooks, def)?.beforeDryRun?.(object, undefined);
    return { type: "object", code: 201, definition: def, object: withNulls(def, object) };
  }

  requireNoVersion(object.metadata);
  recordTrace(ctx, def, object);
  const result = await writeObject(ctx, def, object, {
    reservation,
    mayDropManagers: !options.applied,
    draft,
  });
  if (!result.ok) throw existsError(ctx, def, object);
  return entryReply(201, def, await toServedEntry(def, result.entry));
}

function existsError(
  ctx: ServerContext,
  def: ResourceDefinition,
  { metadata }: KubeObject,
): ApiError {
  const name = metadata.name!;
  const error = alreadyExists(def, name);
  if (
    getCache(ctx, def).get(getStorageKey(def, metadata.namespace ?? "", name))?.object.metadata
      .deletionTimestamp
  ) {
    error.status.message = `object is being deleted: ${error.status.message}`;
  }
  return error;
}
