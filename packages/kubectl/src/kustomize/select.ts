import { parseLabelSelector } from "@flotilla/api";
import { CommandError } from "../errors.ts";
import type { Selector } from "./kustomization.ts";
import type { Resource } from "./resource.ts";

/** @throws CommandError if the pattern isn't a regular expression */
function matches(pattern: string | undefined, text = ""): boolean {
  if (!pattern) return true;
  try {
    return new RegExp(`^(?:${pattern})$`).test(text);
  } catch (cause) {
    throw new CommandError(
      `error parsing regexp: ${JSON.stringify(pattern)} is no regular expression`,
      1,
      { cause },
    );
  }
}

/**
 * Returns whether a selector matches this object. Its fields are regular expressions, and previous
 * names match too.
 */
export function isSelected(
  resource: Resource,
  { group, version, kind, name, namespace, labelSelector, annotationSelector }: Selector,
): boolean {
  const { labels, annotations } = resource.object.metadata;
  return (
    matches(group, resource.group) &&
    matches(version, resource.version) &&
    matches(kind, resource.kind) &&
    [...resource.names, resource.now].some(
      (one) => matches(name, one.name) && matches(namespace, one.namespace || "default"),
    ) &&
    (!labelSelector || parseLabelSelector(labelSelector).matches(labels)) &&
    (!annotationSelector || parseLabelSelector(annotationSelector).matches(annotations))
  );
}
