import { getSchemaName, isConflict, isNotFound, isObject, type KubeObject } from "@flotilla/api";
import { findStruct } from "@flotilla/api/schema/schema.ts";
import { readJson, sleep } from "@flotilla/base";
import type { Call } from "../command.ts";
import { type ResourceInfo, readOne } from "../objects/found.ts";
import { LAST_APPLIED, lastApplied } from "../objects/last-applied.ts";
import { createObject, patchObject, withSource } from "../objects/write.ts";
import type { Query } from "../server/server.ts";
import { threeWayPatch } from "./three-way.ts";

const MAX_TRIES = 5;
const RETRY_MS = 1000;

export interface Applied {
  readonly object: KubeObject;
  readonly outcome: "created" | "configured" | "unchanged";
}

/**
 * Creates the object, or patches it to match the manifest (client-side apply). Fields set by other
 * writers are preserved.
 * @throws ApiError
 */
export async function applyObject(
  call: Call,
  found: ResourceInfo,
  query: Query,
  dryRun: boolean,
): Promise<Applied> {
  const desired = { ...found, object: lastApplied(found.object) };

  const existing = await readOne(call.server, found).catch((error) => {
    if (isNotFound(error)) return undefined;
    throw withSource(error, "retrieving current configuration of", found.source);
  });
  if (!existing) {
    const object = withoutNulls(desired.object) as KubeObject;
    const created = dryRun ? object : createObject(call.server, { ...desired, object }, query);
    return {
      object: await Promise.resolve(created).catch((error) =>
        Promise.reject(withSource(error, "creating", found.source)),
      ),
      outcome: "created",
    };
  }

  let live = existing;
  if (live.metadata.annotations?.[LAST_APPLIED] === undefined) call.printErr(neverApplied(found));

  for (let tries = 1; ; tries++) {
    const patch = patchToApply(desired, live);
    if (Object.keys(patch).length === 0) return { object: live, outcome: "unchanged" };
    if (dryRun) return { object: live, outcome: "configured" };

    try {
      return {
        object: await patchObject(call.server, found, getPatchType(found), patch, query),
        outcome: "configured",
      };
    } catch (error) {
      if (!isConflict(error) || tries > MAX_TRIES) {
        throw withSource(error, "patching", found.source);
      }
      if (tries > 1) await sleep(call.env.clock, RETRY_MS, call.env.signal);
      live = await readOne(call.server, found);
    }
  }
}

const neverApplied = ({ kind, name }: ResourceInfo): string =>
  `Warning: resource ${kind.resource}/${name} is missing the ${LAST_APPLIED} annotation which is required by kubectl apply. kubectl apply should only be used on resources created declaratively by either kubectl create --save-config or kubectl apply. The missing annotation will be patched automatically.\n`;

/**
 * Returns a copy of a value without its null members. A null in a manifest deletes a field, which
 * only applies to existing objects.
 */
function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNulls);
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, member]) => member !== null)
      .map(([key, member]) => [key, withoutNulls(member)]),
  );
}

/** Returns the strategic merge patch from the live object to a command's modified copy. */
export const differences = (found: ResourceInfo, object: KubeObject): object =>
  patchBetween(found, found.object, object, found.object);

/** Returns the patch that `kubectl apply` sends, except for the last-applied annotation. */
export const patchToApply = (found: ResourceInfo, live: KubeObject): object =>
  patchBetween(found, parseLastApplied(live), found.object, live);

function parseLastApplied({ metadata }: KubeObject): KubeObject {
  const last = metadata.annotations?.[LAST_APPLIED];
  return (last === undefined ? {} : readJson(last)) as KubeObject;
}

function patchBetween(
  { kind }: ResourceInfo,
  ...objects: [last: object, modified: object, live: object]
): object {
  // Objects are compared field by field, regardless of their type.
  const [last, modified, live] = objects as unknown as [
    Record<string, unknown>,
    Record<string, unknown>,
    Record<string, unknown>,
  ];
  return threeWayPatch(findStruct(getSchemaName(kind)), last, modified, live);
}

/**
 * Returns the patch type for a kind. Servers only support strategic merge patches for built-in
 * kinds.
 */
export const getPatchType = ({ kind }: Pick<ResourceInfo, "kind">) =>
  findStruct(getSchemaName(kind)) ? "strategic" : "merge";
