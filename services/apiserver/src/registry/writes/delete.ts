import {
  beforeDelete,
  type DeleteOptionsBody,
  decodeAs,
  FieldErrors,
  isNotFound,
  type KubeObject,
  type ResourceDefinition,
} from "@flotilla/api";
import { admissionAttributes } from "../../admission/attributes.ts";
import { reserving } from "../../admission/reservation.ts";
import type { Call } from "../../request/call.ts";
import { methodNotAllowed } from "../../request/errors.ts";
import type { Reply } from "../../request/reply.ts";
import { isTrue } from "../../request/request-info.ts";
import { storedBytes, toServedEntry } from "../../storage/views.ts";
import { type ServerContext, writeContext } from "../context.ts";
import { checkDryRun, invalidOptions, readInteger } from "../options.ts";
import { list } from "../reads/list.ts";
import { compareAndSwap } from "./compare-and-swap.ts";
import { removeObject } from "./transaction.ts";

/** Kinds whose DELETE returns the object instead of a Status. */
const RETURNS_OBJECT = new Set([
  "pods",
  "services",
  "serviceaccounts",
  "persistentvolumes",
  "persistentvolumeclaims",
  "podtemplates",
  "resourcequotas",
  "namespaces",
  "csidrivers",
  "csinodes",
  "storageclasses",
  "volumeattachments",
  "volumeattributesclasses",
  "deviceclasses",
  "resourceclaims",
  "resourceclaimtemplates",
  "resourceslices",
]);
/**
 * Typed clients set apiVersion to the group of the object that they delete. Dynamic clients set it
 * to meta.k8s.io.
 */
const DELETE_OPTIONS = {
  schema: "meta/v1.DeleteOptions",
  group: "",
  version: "v1",
  kind: "DeleteOptions",
  inEveryGroup: true,
};
/** How many objects of a collection are deleted at the same time. */
const COLLECTION_WORKERS = 16;

export interface Deletion {
  object: KubeObject;
  /**
   * Whether the object is removed. Otherwise it is only marked as deleted, because finalizers or
   * its grace period still keep it.
   */
  removed: boolean;
}

export async function remove(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
): Promise<Reply> {
  const { namespace, name } = call.info;
  if (name === "" || (def.namespaced && namespace === "")) throw methodNotAllowed();
  const { options, dryRun } = await deleteOptions(call, def);
  const deletion = await deleteObject(ctx, call, def, namespace, name, options, { dryRun });
  // With 202 Accepted, the object stays until its dependents are deleted.
  const code = !deletion.removed && options.orphanDependents === false ? 202 : 200;
  if (!deletion.removed || RETURNS_OBJECT.has(def.resource)) {
    return { type: "object", code, definition: def, object: deletion.object };
  }
  return {
    type: "object",
    code: 200,
    definition: undefined,
    object: deletedStatus(def, deletion.object),
  };
}

function deletedStatus(def: ResourceDefinition, object: KubeObject): object {
  const { name, uid } = object.metadata;
  const details = {
    name,
    ...(def.group === "" ? {} : { group: def.group }),
    kind: def.resource,
    uid,
  };
  return { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", details };
}

/** Reads DeleteOptions from the body, or from the query if there is no body. */
export async function deleteOptions(
  call: Call,
  def: ResourceDefinition,
): Promise<{ options: DeleteOptionsBody; dryRun: boolean }> {
  const body = await call.body();
  const options =
    body.length > 0 ? optionsInBody(body, call.contentType) : optionsInQuery(call.query);
  // Upstream ignores the query if there is a body. But a requested dry run must never delete
  // anything.
  const dryRun = [
    ...(options.dryRun ?? []),
    ...(body.length > 0 ? call.query.getAll("dryRun") : []),
  ];
  checkDeleteOptions({ ...options, dryRun });
  const { deletionWarning } = def.strategy;
  if (deletionWarning && !options.propagationPolicy && options.orphanDependents === undefined) {
    call.warnings.push(deletionWarning);
  }
  return { options, dryRun: dryRun.length > 0 };
}

const optionsInBody = (body: Uint8Array, contentType: string | undefined): DeleteOptionsBody =>
  decodeAs(DELETE_OPTIONS, body, contentType ? { contentType } : {}).object as DeleteOptionsBody;

function optionsInQuery(query: URLSearchParams): DeleteOptionsBody {
  const graceSeconds = readInteger(query, "gracePeriodSeconds");
  const policy = query.get("propagationPolicy");
  const orphan = query.get("orphanDependents");
  const uid = query.get("uid");
  const resourceVersion = query.get("resourceVersion");
  const preconditions = {
    ...(uid === null ? {} : { uid }),
    ...(resourceVersion === null ? {} : { resourceVersion }),
  };
  return {
    ...(graceSeconds === undefined ? {} : { gracePeriodSeconds: graceSeconds }),
    ...(policy === null ? {} : { propagationPolicy: policy }),
    ...(orphan === null ? {} : { orphanDependents: isTrue(orphan) }),
    ...(uid === null && resourceVersion === null ? {} : { preconditions }),
    dryRun: query.getAll("dryRun"),
  };
}

const POLICIES = ["Foreground", "Background", "Orphan"];

/**
 * Validates DeleteOptions.
 * @throws ApiError Invalid
 */
export function checkDeleteOptions(options: DeleteOptionsBody): void {
  const { orphanDependents, propagationPolicy: policy } = options;
  const errors = new FieldErrors();
  if (policy !== undefined && orphanDependents !== undefined) {
    errors.invalid(
      "propagationPolicy",
      policy,
      "orphanDependents and deletionPropagation cannot be both set",
    );
  }
  if (policy !== undefined && !POLICIES.includes(policy)) {
    errors.notSupported("propagationPolicy", policy, [...POLICIES, "nil"]);
  }
  checkDryRun(options.dryRun ?? [], errors);
  if (!errors.empty) throw invalidOptions("DeleteOptions", errors);
}

export async function deleteObject(
  ctx: ServerContext,
  call: Pick<Call, "user" | "warnings" | "annotations">,
  def: ResourceDefinition,
  namespace: string,
  name: string,
  options: DeleteOptionsBody,
  { dryRun = false } = {},
): Promise<Deletion> {
  const admit = (live: KubeObject) =>
    reserving((reservation) => {
      const attributes = admissionAttributes(call, {
        operation: "DELETE",
        definition: def,
        namespace,
        name,
        dryRun,
        reservation,
      });
      return ctx.admission.validate({ ...attributes, deleteOptions: options }, undefined, live);
    });

  return compareAndSwap<Deletion>(ctx, def, namespace, name, async (stored) => {
    const live = (await toServedEntry(def, stored)).object;
    const { action, object } = beforeDelete(def, live, options, writeContext(ctx, namespace, call));
    // Upstream skips admission during a grace period. But the response contains the object, which a
    // kubelet may only see if it is its own.
    await admit(live);
    if (action === "none") return { result: { object, removed: false }, unchanged: true };
    if (dryRun) return { result: { object, removed: action === "remove" } };

    let entry = stored;
    if (action === "mark" || skipsGracePeriod(def, live, object)) {
      const marked = await ctx.store.swap(
        stored.key,
        stored.revision,
        await storedBytes(def, object),
        stored.lease,
        [],
        ctx.signal,
      );
      if (!marked.ok) return { newer: marked.current };
      if (action === "mark") {
        return {
          result: { object: (await toServedEntry(def, marked.entry)).object, removed: false },
        };
      }
      entry = marked.entry;
    }

    const removed = await removeObject(ctx, def, entry, live);
    // Whoever has seen the mark may have removed the object first.
    const isGone = removed.ok || (entry !== stored && removed.current === undefined);
    return isGone ? { result: { object, removed: true } } : { newer: removed.current };
  });
}

/**
 * Returns whether a deletion is forced on a pod that may still be running. Its grace period of 0 is
 * then stored before it is removed, as in upstream, because a DELETED event only has the last
 * stored state, and the kubelet would wait for the spec's grace period.
 */
const skipsGracePeriod = (
  { strategy }: ResourceDefinition,
  live: KubeObject,
  deleted: KubeObject,
): boolean => deleted !== live && (strategy.gracePeriodSeconds?.(live, undefined) ?? 0) > 0;

export async function removeCollection(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
): Promise<Reply> {
  const { namespace } = call.info;
  // A collection is only deleted in one namespace, as in upstream.
  if (def.namespaced && namespace === "") throw methodNotAllowed();

  const { options, dryRun } = await deleteOptions(call, def);

  // With a limit, only the objects of that page are deleted.
  const page = await list(ctx, call, def);
  const queue = page.entries.values();

  const worker = async () => {
    for (const entry of queue) {
      try {
        await deleteObject(ctx, call, def, namespace, entry.object.metadata.name!, options, {
          dryRun,
        });
      } catch (error) {
        if (!isNotFound(error)) throw error;
      }
    }
  };

  await Promise.all(Array.from({ length: COLLECTION_WORKERS }, worker));
  return page;
}
