import { getApiVersion, type OwnerReference } from "@flotilla/api";
import type { EventRecorder } from "@flotilla/client";
import { type DependencyGraph, type Item, isCrossNamespace } from "./graph.ts";

/**
 * Warns about references to an owner in another namespace, since such an owner counts as absent and
 * the object is deleted. Must be called when `item` has been added to the graph, or has replaced
 * `old` there.
 */
export function warnAboutNamespaces(
  recorder: EventRecorder,
  graph: DependencyGraph,
  item: Item,
  old: Item | undefined,
): void {
  for (const ref of item.owners) {
    const owner = graph.get(ref.uid);
    if (owner && isCrossNamespace(item, owner) && !old?.owners.some(({ uid }) => uid === ref.uid)) {
      warn(recorder, item, ref);
    }
  }
  if (old) return;
  for (const dependent of graph.dependents(item.uid)) {
    const ref = dependent.owners.find(({ uid }) => uid === item.uid);
    if (ref && isCrossNamespace(dependent, item)) warn(recorder, dependent, ref);
  }
}

function warn(
  recorder: EventRecorder,
  { type, name, namespace = "", uid }: Item,
  ref: OwnerReference,
): void {
  const owner = `[${ref.apiVersion}/${ref.kind}, namespace: ${namespace}, name: ${ref.name}, uid: ${ref.uid}]`;
  const object = { apiVersion: getApiVersion(type), kind: type.kind, name, namespace, uid };
  recorder.event(
    object,
    "Warning",
    "OwnerRefInvalidNamespace",
    `ownerRef ${owner} does not exist in namespace "${namespace}"`,
  );
}
