import {
  applyOperations,
  cloneJson,
  JsonPatchError,
  type KubeObject,
  mergeConfiguration,
  type ResourceDefinition,
} from "@flotilla/api";
import { toJson, type Value } from "@flotilla/cel";
import { type PatchType, typeNameErrors } from "@flotilla/kube-cel";

/**
 * Applies the result of a mutation's expression to an object, and returns the changed object.
 * @throws Error with upstream's message if the patch can't be applied, and ApiError if the result
 *   isn't a valid object of the kind.
 */
export function applyMutationResult(
  patchType: PatchType,
  definition: ResourceDefinition,
  object: KubeObject,
  value: Value,
): KubeObject {
  // This comes first, because it rejects values that are too large to visit.
  const json = toJson(value);
  const mismatches = typeNameErrors(value);
  if (mismatches.length > 0) throw new Error(`type mismatch: ${mismatches.join("\n")}`);
  // The patch may alias values of the request's object. Clone it, so that they aren't mutated along
  // with the object.
  const patch = cloneJson(json) as object;
  return patchType === "JSONPatch"
    ? applyJsonPatch(definition, object, patch)
    : applyConfiguration(definition, object, patch);
}

function applyConfiguration(
  definition: ResourceDefinition,
  object: KubeObject,
  configuration: object,
): KubeObject {
  try {
    return mergeConfiguration(definition, object, configuration);
  } catch (error) {
    throw new Error(`error applying patch: ${(error as Error).message}`, { cause: error });
  }
}

function applyJsonPatch(
  definition: ResourceDefinition,
  object: KubeObject,
  operations: object,
): KubeObject {
  try {
    return applyOperations(definition, object, operations, "Strict");
  } catch (error) {
    if (!(error instanceof JsonPatchError)) throw error;
    // A failed `test` operation makes the patch a no-op.
    if (error.testFailed) return object;
    throw new Error(`JSON Patch: ${error.message}`, { cause: error });
  }
}
