import { getSchemaName, isObject, type KubeObject } from "@flotilla/api";
import { applyJsonPatch } from "@flotilla/api/patch/json-patch.ts";
import { findStruct } from "@flotilla/api/schema/schema.ts";
import { CommandError, formatError } from "../errors.ts";
import { quote } from "../print/go-text.ts";
import { readDocuments } from "./documents.ts";
import type { Patch } from "./kustomization.ts";
import { mergePatch } from "./merge.ts";
import { decodeHeader, idText, type Resource } from "./resource.ts";
import { isSelected } from "./select.ts";

/**
 * Applies a patch to the objects that it names or selects. Those that it deletes are missing in the
 * result.
 * @param text the patch: either objects with the fields that change, or a list of JSON patch
 *   operations
 */
export function applyPatch(
  resources: readonly Resource[],
  text: string,
  { target, options = {} }: Patch,
  source: string,
): Resource[] {
  const trees = readDocuments(text, source);
  if (trees.length === 0) throw new CommandError(`unable to parse SM or JSON patch from ${source}`);
  if (Array.isArray(trees[0])) {
    if (!target) throw new CommandError(`must specify a target for JSON patch ${source}`);
    for (const one of resources.filter((each) => isSelected(each, target))) {
      applyOperations(one, trees[0]);
      one.check(source);
    }
    return [...resources];
  }
  if (target && trees.length > 1) {
    throw new CommandError(
      `Multiple Strategic-Merge Patches in one \`patches\` entry is not allowed to set \`patches.target\` field: ${source}`,
    );
  }

  let left = [...resources];
  for (const tree of trees) {
    if (!isObject(tree)) throw new CommandError(`unable to parse SM or JSON patch from ${source}`);
    // With a target, a patch needn't have metadata.
    const patch = tree as KubeObject;
    const header = decodeHeader({ ...tree, metadata: tree["metadata"] ?? {} }, source);
    const matched = target
      ? left.filter((one) => isSelected(one, target))
      : left.filter((one) => one.isNamed(header));
    if (!target && matched.length === 0) {
      throw new CommandError(
        `no resource matches strategic merge patch ${quote(idText(header))}: no matches for Id ${idText(header)}; failed to find unique target for patch ${idText(header)}`,
      );
    }
    left = left.filter((one) => !matched.includes(one) || change(one, patch, options));
    for (const one of matched) one.check(source);
  }

  return left;
}

function applyOperations(resource: Resource, operations: unknown): void {
  const { object, names, now } = resource;
  names.push(now);
  try {
    applyJsonPatch(object, operations);
  } catch (error) {
    throw new CommandError(formatError(error), 1, { cause: error });
  }
}

/** @returns false if the patch deletes the object */
function change(
  resource: Resource,
  patch: KubeObject,
  { allowNameChange, allowKindChange }: NonNullable<Patch["options"]>,
): boolean {
  const { object, now } = resource;
  const type = findStruct(
    getSchemaName({ group: resource.group, version: resource.version, kind: resource.kind }),
  );
  const { apiVersion, kind } = object;
  const result = mergePatch(
    type,
    object as Record<string, unknown>,
    patch as Record<string, unknown>,
  ) as KubeObject | undefined;
  if (!result) return false;
  resource.names.push(now);
  for (const key of Object.keys(object)) delete (object as Record<string, unknown>)[key];
  Object.assign(object, result);
  if (!allowKindChange) Object.assign(object, { apiVersion, kind });
  const { name, namespace } = now;
  object.metadata = { ...object.metadata, ...(!allowNameChange && { name }) };
  if (namespace === undefined) {
    delete object.metadata.namespace;
  } else {
    object.metadata.namespace = namespace;
  }
  return true;
}
