import {
  type KubeObject,
  parseFieldSelector,
  parseLabelSelector,
  type ResourceType,
} from "@flotilla/api";
import type { ListOptions } from "../client.ts";
import { getDefinition } from "./definitions.ts";

/** Returns a predicate for the namespace and selectors in these options. */
export function createMatcher(
  type: ResourceType<unknown>,
  options: ListOptions,
): (object: KubeObject) => boolean {
  const fields = parseFieldSelector(getDefinition(type), options.fieldSelector ?? "");
  const labels = parseLabelSelector(options.labelSelector ?? "");
  return (object) =>
    inNamespace(object, options) &&
    fields.matches(object) &&
    labels.matches(object.metadata.labels);
}

export function inNamespace(object: KubeObject, options: ListOptions): boolean {
  return !options.namespace || object.metadata.namespace === options.namespace;
}

export function hasFilter(options: ListOptions): boolean {
  return Boolean(options.labelSelector || options.fieldSelector);
}
