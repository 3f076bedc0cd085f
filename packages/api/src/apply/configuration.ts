/**
 * Merges configurations into objects without giving their fields an owner. Mutating admission
 * policies do this (KEP-3962).
 */
import { decodeTree } from "../decode.ts";
import type { ResourceDefinition } from "../definition.ts";
import { cloneJson } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import { apiError } from "../status.ts";
import type { KubeObject } from "../types.ts";
import { findProblems, problemText } from "./check.ts";
import { mergeApplied } from "./merge.ts";
import { isAtomic, kindShape, memberShape } from "./typed.ts";

/**
 * Returns the live object with the configuration merged in, as server-side apply would. Atomic
 * lists, maps and structs are rejected: setting one of their fields would silently remove all the
 * others.
 * @throws ApiError Invalid if the configuration doesn't match the schema; Error if it sets an
 *   atomic value
 */
export function mergeConfiguration(
  def: ResourceDefinition,
  live: KubeObject,
  configuration: object,
): KubeObject {
  const shape = kindShape(def);
  const given = { ...configuration, apiVersion: live.apiVersion, kind: live.kind };
  const reject = (problem: string) =>
    apiError("Invalid", `failed to convert patch object to typed object: ${problem}`);
  const problems = findProblems(shape, given);
  if (problems.length > 0) throw reject(problemText(problems));
  const atomic = atomicPaths(shape, given, "");
  if (atomic.length > 0) {
    throw new Error(
      `invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: ${atomic.join(", ")}`,
    );
  }
  return decodeTree(def, cloneJson(mergeApplied(shape, live, given)), undefined, { reject }).object;
}

/** Returns the paths of all atomic lists and objects, such as ".spec.initContainers[0].args". */
function atomicPaths(shape: Shape, value: unknown, path: string): string[] {
  if (!isObject(value) && !Array.isArray(value)) return [];
  if (isAtomic(shape, value)) return [path];
  if (Array.isArray(value)) {
    return shape.kind === "list-map"
      ? value.flatMap((item, index) => atomicPaths(shape.item, item, `${path}[${index}]`))
      : [];
  }
  return Object.entries(value).flatMap(([name, inner]) => {
    const member = memberShape(shape, name);
    return member ? atomicPaths(member, inner, `${path}.${name}`) : [];
  });
}
