/** Validates applied configurations and builds the errors for invalid ones. */
import { decodeTree, groupVersion } from "../decode.ts";
import type { ResourceDefinition } from "../definition.ts";
import { checkIdentity } from "../lifecycle.ts";
import { asConverterError } from "../patch/go-format.ts";
import { isObject } from "../schema/conform.ts";
import { type ApiError, apiError, errorWithoutReason } from "../status.ts";
import type { KubeObject } from "../types.ts";
import { findProblems, problemText } from "./check.ts";
import { kindShape } from "./typed.ts";

/**
 * Checks an applied configuration against the schema. Fields keep the values that the client sent,
 * since defaults have no owner.
 */
export function readConfiguration(
  def: ResourceDefinition,
  live: KubeObject | undefined,
  tree: unknown,
): KubeObject {
  const expected = groupVersion(def.group, def.version);
  if (!isObject(tree)) return decodeTree(def, tree).object;
  if (tree["apiVersion"] !== expected || tree["kind"] !== def.kind) {
    const { apiVersion = "", kind = "" } = tree;
    const type = String(apiVersion).includes("/") ? apiVersion : `/${apiVersion}`;
    throw apiError("BadRequest", `invalid object type: ${type}, Kind=${kind}`);
  }

  const { metadata } = tree;
  if (
    isObject(metadata) &&
    metadata["managedFields"] !== undefined &&
    metadata["managedFields"] !== null
  ) {
    throw apiError("BadRequest", "metadata.managedFields must be nil");
  }

  const problems = findProblems(kindShape(def), tree);
  if (problems.length > 0) {
    throw errorWithoutReason(
      `failed to create typed patch object (${describeObject(def, tree)}): ${problemText(problems)}`,
    );
  }

  if (live !== undefined) {
    const { namespace = "", name = "" } = live.metadata;
    const given = (isObject(metadata) ? metadata : {}) as KubeObject["metadata"];
    checkIdentity(
      def,
      { ...tree, metadata: { ...given, name: given.name ?? name } } as KubeObject,
      { namespace, name },
    );
  }
  return tree as KubeObject;
}

/**
 * Checks the live object before an apply. A list item that lacks its key can't be owned, so apply
 * fails while the object has one.
 * @param isFirst whether the object has no managed fields yet
 */
export function checkOwnable(
  def: ResourceDefinition,
  live: KubeObject,
  { isFirst = false }: { isFirst?: boolean } = {},
): void {
  const problems = findProblems(kindShape(def), live, { allowsDuplicates: true });
  if (problems.length === 0) return;
  const object = describeObject(def, live as never);
  const first = `failed to create manager for existing fields: failed to convert new object (${object}) to smd typed`;
  throw errorWithoutReason(
    `${isFirst ? first : `failed to create typed live object (${object})`}: ${problemText(problems)}`,
  );
}

function describeObject(
  { group, version, kind }: ResourceDefinition,
  { metadata }: Record<string, unknown>,
): string {
  const { namespace = "", name = "" } = isObject(metadata) ? metadata : {};
  return `${namespace}/${name}; ${group}/${version}, Kind=${kind}`;
}

/** Returns the error for a merged object that can't be converted to its kind. */
export function notConvertible(
  def: ResourceDefinition,
  configuration: KubeObject,
  problem: string,
): ApiError {
  const object = describeObject(def, configuration as never);
  return errorWithoutReason(
    `failed to convert new object (${object}) to proper version: ${unconvertible(def, problem)}`,
  );
}

export const unconvertible = (
  { group, version, kind }: ResourceDefinition,
  problem: string,
): string =>
  `unable to convert unstructured object to ${group}/${version}, Kind=${kind}: ${asConverterError(problem)}`;
