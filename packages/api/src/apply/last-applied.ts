/**
 * Lets `kubectl apply --server-side` adopt objects from client-side `kubectl apply`, which records
 * the last applied configuration in an annotation. Other managers ignore the annotation (KEP-555,
 * "Upgrade from client-side to server-side apply").
 */
import { parseJson } from "../decode/json.ts";
import { groupVersion } from "../decode.ts";
import type { ResourceDefinition } from "../definition.ts";
import { cloneJson } from "../json-equal.ts";
import { jsonText } from "../json-text.ts";
import { areTooLarge } from "../meta/validate.ts";
import { deeplySorted } from "../patch/go-order.ts";
import { DecodeError, isObject } from "../schema/conform.ts";
import { isApiError } from "../status.ts";
import type { KubeObject } from "../types.ts";
import { findProblems } from "./check.ts";
import { compare } from "./compare.ts";
import { collectFieldPaths } from "./field-paths.ts";
import { difference, type FieldSet, union } from "./field-set.ts";
import { kindShape } from "./typed.ts";

const ANNOTATION = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * Returns the fields that client-side apply has set and that still have the same values. kubectl
 * may change them without a conflict.
 */
export function lastAppliedFields(def: ResourceDefinition, live: KubeObject): FieldSet {
  const configuration = tryParseJson(live.metadata.annotations?.[ANNOTATION]);
  const shape = kindShape(def);
  if (
    !isObject(configuration) ||
    configuration["apiVersion"] !== groupVersion(def.group, def.version)
  ) {
    return {};
  }
  if (findProblems(shape, configuration).length > 0) return {};
  const { added, modified, removed } = compare(shape, configuration, live);
  return difference(
    collectFieldPaths(shape, configuration),
    union(union(added, modified), removed),
  );
}

/**
 * Keeps the annotation up to date, if the object has one. Otherwise the next client-side apply
 * would undo what was applied here.
 */
export function updateLastApplied(object: KubeObject, configuration: KubeObject): void {
  const { annotations } = object.metadata;
  if (!annotations?.[ANNOTATION]) return;
  const copy = cloneJson(configuration);
  if (copy.metadata?.annotations) delete copy.metadata.annotations[ANNOTATION];
  annotations[ANNOTATION] = `${jsonText(deeplySorted(copy))}\n`;
  // Server-side apply is the way to apply objects that are too large for the annotation, so this
  // must not make it fail.
  if (areTooLarge(annotations)) delete annotations[ANNOTATION];
  if (Object.keys(annotations).length === 0) delete object.metadata.annotations;
}

function tryParseJson(text: string | undefined): unknown {
  try {
    return text ? parseJson(text) : undefined;
  } catch (error) {
    if (!(error instanceof DecodeError || isApiError(error, "RequestEntityTooLarge"))) throw error;
    return undefined;
  }
}
