import {
  apiError,
  applyPatch,
  applyServerSide,
  checkIdentity,
  cloneJson,
  type Decoded,
  decodeAs,
  FieldErrors,
  invalidError,
  isNotFound,
  type KubeObject,
  type ResourceDefinition,
  scaleWithManagers,
  trackManagedFields,
  validateMeta,
  writeScale,
} from "@flotilla/api";
import { scales } from "@flotilla/api/kinds/core/workload/scale.ts";
import { nonNegative } from "@flotilla/api/validation/common.ts";
import { scaleAdmission } from "../../admission/admission.ts";
import type { Call } from "../../request/call.ts";
import { conflict, describeMismatch, methodNotAllowed, notFound } from "../../request/errors.ts";
import type { Reply } from "../../request/reply.ts";
import type { ServerContext } from "../context.ts";
import { type WriteOptions, writeOptions } from "../options.ts";
import { getEntry } from "../reads/get.ts";
import { getDecodeOptions } from "./create.ts";
import { APPLY, mediaType, parsePatchType } from "./patch.ts";
import { modify } from "./update.ts";

const { schema, group, version, kind } = scales;
const SCALE = { schema, group, version, kind };

/**
 * Stands for the replicas of a custom resource that has none, so that a patch which names no number
 * doesn't scale it to zero.
 */
const NO_REPLICAS = -(2 ** 31);

const getReplicas = (scale: KubeObject) =>
  (scale["spec"] as { replicas?: number } | undefined)?.replicas;

/** Handles get, update and patch of …/scale, which exposes an object as an autoscaling/v1 Scale. */
export async function scale(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
): Promise<Reply> {
  const view = def.scale;
  if (!view) throw methodNotAllowed();

  if (call.info.verb === "get") {
    const entry = await getEntry(
      ctx,
      def,
      call.info.namespace,
      call.info.name,
      call.query.get("resourceVersion"),
    ).catch((error) => {
      throw isNotFound(error) && !def.custom
        ? notFound(toScaleResource(def), call.info.name)
        : error;
    });
    const problem = view.whyUnreadable?.(entry.object);
    if (problem) {
      throw apiError("InternalError", `Internal error occurred: ${problem}`, {
        causes: [{ message: problem }],
      });
    }
    return asScale(view.get(entry.object));
  }

  const isApply = mediaType(call.contentType) === APPLY;
  const options = writeOptions(call, { apply: isApply });
  const change = await readChange(ctx, call, def, options);

  // Admission plugins and webhooks read and change the Scale that the client sent, not the object
  // to which it belongs.
  const admitting: ServerContext = {
    ...ctx,
    admission: scaleAdmission(ctx.admission, view, scales),
  };

  const reply = await modify(admitting, call, def, options, (current) => {
    const currentScale = scaleWithManagers(def, current);
    // An apply would conflict with this placeholder.
    if (!isApply && view.whyUnreadable?.(current)) currentScale["spec"] = { replicas: NO_REPLICAS };
    const desired = change(currentScale);
    if (def.custom && getReplicas(desired) === NO_REPLICAS) {
      throw apiError(
        "BadRequest",
        `the spec replicas field ${JSON.stringify(`.${view.path.join(".")}`)} cannot be empty`,
      );
    }

    // The validation of a custom resource checks the number where it is stored.
    if (!def.custom) checkScale(def, desired, current, call.info.verb);
    const object = cloneJson(current);
    writeScale(def, object, desired);

    // The Scale's version and UID are preconditions, as in an update of the object itself.
    const { resourceVersion, uid } = desired.metadata;
    if (resourceVersion) object.metadata.resourceVersion = resourceVersion;
    if (uid && call.info.verb === "update") object.metadata.uid = uid;
    return { object, applied: true };
  });

  return reply.type === "object" ? asScale(view.get(reply.object as KubeObject)) : reply;
}

/** Returns the desired Scale, with its managers, for the current one. */
type Change = (current: KubeObject) => KubeObject;

async function readChange(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
  options: WriteOptions,
): Promise<Change> {
  const { manager, force, fieldValidation } = options;
  const body = await call.body();
  const written = () => ({ manager, subresource: "scale", nowMs: ctx.clock.now() });

  const accepted = ({ object, warnings }: Decoded): KubeObject => {
    call.warnings.push(...warnings);
    checkIdentity(def, object, call.info);
    return object;
  };

  const contentType = mediaType(call.contentType);
  if (contentType === APPLY) {
    return (current) =>
      accepted(applyServerSide(scales, current, { body, force, fieldValidation, ...written() }));
  }

  const sent =
    call.info.verb === "update"
      ? accepted(decodeAs(SCALE, body, getDecodeOptions(call, options)))
      : undefined;
  const next: Change = sent
    ? () => sent
    : (current) =>
        accepted(
          applyPatch(scales, current, {
            type: parsePatchType(contentType, def),
            body,
            fieldValidation,
          }),
        );

  return (current) => {
    const desired = cloneJson(next(current));
    // Zero is omitted (omitempty), so a manager that scales to zero doesn't own the field.
    if (getReplicas(desired) === 0) desired["spec"] = {};
    trackManagedFields(scales, desired, current, written());
    return desired;
  };
}

/**
 * Validates a Scale. Clients sent a Scale, so the error is about a Scale and not about the scaled
 * object.
 */
function checkScale(
  def: ResourceDefinition,
  scale: KubeObject,
  current: KubeObject,
  verb: string,
): void {
  const { name = "", uid } = scale.metadata;
  const errors = new FieldErrors();
  validateMeta(scales, scale.metadata, errors);
  nonNegative("spec.replicas", getReplicas(scale), errors);
  if (!errors.empty) throw invalidError(SCALE.group, SCALE.kind, name, errors);
  if (verb === "patch" && uid && uid !== current.metadata.uid) {
    throw conflict(toScaleResource(def), name, describeMismatch("UID", uid, current.metadata.uid!));
  }
}

/** Names the subresource for error messages. */
const toScaleResource = ({ group, resource }: ResourceDefinition) => ({
  group,
  resource: `${resource}/scale`,
});

const asScale = (object: KubeObject): Reply => ({
  type: "object",
  code: 200,
  definition: scales,
  object,
});
