import {
  type DeleteOptionsBody,
  FieldErrors,
  invalidError,
  type ResourceDefinition,
} from "@flotilla/api";
import { buildCheckAttributes } from "../../authz/attributes.ts";
import type { Call } from "../../request/call.ts";
import { forbidden } from "../../request/errors.ts";
import type { Reply } from "../../request/reply.ts";
import { getCache, getStorageKey } from "../../storage/keys.ts";
import type { ServerContext } from "../context.ts";

export const IGNORE_READ_ERROR = "ignoreStoreReadErrorWithClusterBreakingPotential";
const VERB = "unsafe-delete-ignore-read-errors";

/**
 * Checks the options that can't be combined with IGNORE_READ_ERROR, since they need the object
 * itself.
 */
export function checkIgnoreReadError(options: DeleteOptionsBody, errors: FieldErrors): void {
  if (!options[IGNORE_READ_ERROR]) return;
  for (const other of [
    "dryRun",
    "propagationPolicy",
    "orphanDependents",
    "gracePeriodSeconds",
    "preconditions",
  ] as const) {
    const isSet =
      other === "dryRun" ? (options.dryRun ?? []).length > 0 : options[other] !== undefined;
    if (isSet) errors.invalid(IGNORE_READ_ERROR, true, `cannot be set together with .${other}`);
  }
}

/**
 * Deletes an object whose stored value can't be read (KEP-3926). Its finalizers and owners are
 * unknown, so no cleanup happens, and the user needs a separate permission.
 * @throws ApiError Invalid if the object can be read, or doesn't exist
 */
export async function removeUnreadable(
  ctx: ServerContext,
  call: Call,
  def: ResourceDefinition,
): Promise<Reply> {
  const { namespace, name } = call.info;
  call.annotations["apiserver.k8s.io/unsafe-delete-ignore-read-error"] = "";

  const { group, resource } = def;
  const decision = ctx.authorizer.authorize(
    buildCheckAttributes(call.user, VERB, { group, resource, namespace, name }),
  );
  if (!decision.allowed) {
    throw forbidden(
      def,
      name,
      `not permitted to do ${JSON.stringify(VERB)}, reason: ${decision.reason}`,
    );
  }

  await ctx.store.waitUntilFresh();
  const value = getCache(ctx, def).unreadableValues.get(getStorageKey(def, namespace, name));
  if (!value) {
    const errors = new FieldErrors();
    errors.invalid(
      IGNORE_READ_ERROR,
      true,
      "is exclusively used to delete corrupt object(s), try again by removing this option",
    );
    throw invalidError(group, resource, name, errors);
  }

  await ctx.store.remove(value.kv.key.toString(), value.kv.modRevision);
  const status = {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: "Success",
    details: { name, kind: def.kind },
    code: 200,
  };
  return { type: "object", code: 200, definition: undefined, object: status };
}
