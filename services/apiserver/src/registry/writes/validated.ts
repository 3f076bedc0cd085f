import {
  ApiError,
  finishWrite,
  isApiError,
  type KubeObject,
  prepareWrite,
  type ResourceDefinition,
  type Write,
  type WriteContext,
} from "@flotilla/api";
import { runInTimeSlice } from "@flotilla/api/custom/time-slice.ts";
import { createDraft, type Draft, findHook } from "../../storage/hooks.ts";
import { getCache, getStorageKey } from "../../storage/keys.ts";
import type { ServerContext } from "../context.ts";
import { canValidateInThread, computeVerdict, createJob } from "../validation/job.ts";
import { validateWithinLimits } from "../validation/limits.ts";

/** A validation that takes longer moves to the validation thread. */
const SLICE_MS = 100;

/**
 * Runs `validate`, and appends its warnings to `warnings`. Upstream allocates a Service's addresses
 * and ports first, so an allocation error takes precedence over other errors, quota and warnings.
 * @returns for a Service, a copy with the addresses and ports that it will get. Validating
 *   admission has to see them.
 */
export async function runValidation(
  ctx: ServerContext,
  def: ResourceDefinition,
  object: KubeObject,
  old: KubeObject | undefined,
  { dryRun, warnings }: { dryRun: boolean; warnings: string[] },
  validate: () => Promise<string[]>,
): Promise<Draft | undefined> {
  const hook = findHook(ctx.hooks, def);
  const reserve = dryRun ? hook?.beforeDryRun : hook?.checkWrite;

  let found: string[];
  try {
    found = await validate();
  } catch (error) {
    if (!reserve || !isApiError(error, "Invalid")) throw error;
    await reserve(object, old);
    // Some errors name what was chosen, such as a node port that two ports would share.
    await validate();
    throw error;
  }

  let draft: Draft | undefined;
  if (hook && reserve) {
    const { namespace = "", name = "" } = object.metadata;
    // Creating an existing object must fail with AlreadyExists, not with an error about its own
    // address being allocated.
    const alreadyExists =
      !old && getCache(ctx, def).get(getStorageKey(def, namespace, name)) !== undefined;
    draft = await createDraft(hook, object, old, dryRun).catch((error) => {
      if (!alreadyExists) throw error;
      return undefined;
    });
  }

  warnings.push(...found);
  return draft;
}

/**
 * Prepares and validates an object as `beforeCreate` and `beforeUpdate` do, but with limits and
 * without blocking other requests.
 * @returns messages for Warning headers
 * @throws ApiError Invalid, RequestEntityTooLarge or Timeout
 */
export async function prepareAndValidate(
  ctx: ServerContext,
  def: ResourceDefinition,
  write: Write,
  context: WriteContext,
): Promise<string[]> {
  const warnings = prepareWrite(def, write, context);

  const { validationThread, signal } = ctx;
  if (validationThread && canValidateInThread(def)) {
    const verdict =
      runInTimeSlice(SLICE_MS, () => computeVerdict(def, write, context)) ??
      (await validationThread.validate(createJob(def, write, context), signal));
    for (const text of verdict.warnings) context.warn?.(text);
    if (verdict.rejection) throw new ApiError(verdict.rejection);
  } else {
    validateWithinLimits(def, write, context);
  }

  return [...warnings, ...finishWrite(def, write)];
}
