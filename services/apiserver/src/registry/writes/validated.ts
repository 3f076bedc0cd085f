import { isApiError, type KubeObject, type ResourceDefinition, tooLarge } from "@flotilla/api";
import { RegexBudget, RegexBudgetError, withRegexBudget } from "@flotilla/api/custom/regex.ts";
import { createDraft, type Draft, findHook } from "../../storage/hooks.ts";
import { getCache, getStorageKey } from "../../storage/keys.ts";
import type { ServerContext } from "../context.ts";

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
  validate: () => string[],
): Promise<Draft | undefined> {
  const hook = findHook(ctx.hooks, def);
  const reserve = dryRun ? hook?.beforeDryRun : hook?.checkWrite;

  let found: string[];
  try {
    found = validate();
  } catch (error) {
    if (!reserve || !isApiError(error, "Invalid")) throw error;
    await reserve(object, old);
    // Some errors name what was chosen, such as a node port that two ports would share.
    validate();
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
 * Runs a validation with a limit on its regular expressions: schema patterns and those of CEL,
 * compiled and matched.
 * @throws ApiError RequestEntityTooLarge if the limit is exceeded, regardless of the validation's
 *   result
 */
export function withLimitedRegexes<T>(validate: () => T): T {
  const budget = new RegexBudget();
  try {
    const result = withRegexBudget(budget, validate);
    if (!budget.isExceeded) return result;
  } catch (error) {
    if (!budget.isExceeded) throw error;
  }
  throw tooLarge(new RegexBudgetError().message);
}
