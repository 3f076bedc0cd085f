import type { Container, KubeObject, LimitRange, PersistentVolumeClaim, Pod } from "@flotilla/api";
import { aggregate, forbidden } from "../../../request/errors.ts";
import { type CacheReader, cachedObjects } from "../../../storage/cached.ts";
import type { AdmissionAttributes, AdmissionPlugin } from "../../plugin.ts";
import { claimViolations, podViolations } from "./violations.ts";

const ANNOTATION = "kubernetes.io/limit-ranger";

/**
 * Fills in the default resources of LimitRanges, and checks pods and claims against their bounds
 * (upstream's LimitRanger).
 */
export function limitRanger({ store }: { store: CacheReader }): AdmissionPlugin {
  const listRanges = (namespace: string) => cachedObjects(store, "limitranges", namespace);
  return {
    name: "LimitRanger",
    mutate(attributes, object, old) {
      if (attributes.definition.resource !== "pods" || !appliesTo(attributes, old)) return;
      for (const range of listRanges(attributes.namespace)) {
        applyContainerDefaults(range, object as Pod);
      }
    },
    validate(attributes, object, old) {
      if (!object || !appliesTo(attributes, old)) return;
      for (const range of listRanges(attributes.namespace)) {
        const found =
          attributes.definition.resource === "pods"
            ? podViolations(range, object as Pod)
            : claimViolations(range, object as PersistentVolumeClaim);
        if (found.length > 0) {
          throw forbidden(attributes.definition, attributes.name, aggregate(found));
        }
      }
    },
  };
}

/**
 * Returns whether the request can change resources. An existing pod's resources only change through
 * the subresource `resize`.
 */
function appliesTo(
  { definition, operation, subresource }: AdmissionAttributes,
  old: KubeObject | undefined,
): boolean {
  if (definition.group !== "" || old?.metadata.deletionTimestamp) return false;
  if (definition.resource === "pods") {
    return operation === "CREATE" ? subresource === "" : subresource === "resize";
  }
  return (
    subresource === "" &&
    definition.resource === "persistentvolumeclaims" &&
    (operation === "CREATE" || operation === "UPDATE")
  );
}

function applyContainerDefaults(range: LimitRange, pod: Pod): void {
  if (!pod.spec) return;
  const limits: Record<string, string> = {};
  const requests: Record<string, string> = {};
  for (const item of range.spec?.limits ?? []) {
    if (item.type !== "Container") continue;
    // The field is called `default` in JSON, but `_default` in the generated type.
    Object.assign(limits, (item as { default?: Record<string, string> }).default);
    Object.assign(requests, item.defaultRequest);
  }
  const applied = [
    ...(pod.spec.containers ?? []).flatMap((container) =>
      fill(container, "container", requests, limits),
    ),
    ...(pod.spec.initContainers ?? []).flatMap((container) =>
      fill(container, "init container", requests, limits),
    ),
  ];
  if (applied.length === 0) return;
  pod.metadata.annotations = {
    ...pod.metadata.annotations,
    [ANNOTATION]: `LimitRanger plugin set: ${applied.join("; ")}`,
  };
}

/** Fills in missing requests and limits. Returns a description of them for the annotation. */
function fill(
  container: Container,
  what: string,
  requests: Record<string, string>,
  limits: Record<string, string>,
): string[] {
  const { resources = {} } = container;
  const missing = (defaults: Record<string, string>, current: Record<string, string> = {}) =>
    Object.keys(defaults)
      .filter((name) => current[name] === undefined)
      .sort();
  const limited = missing(limits, resources.limits);
  const requested = missing(requests, resources.requests);
  if (limited.length + requested.length === 0) return [];
  const pick = (names: string[], from: Record<string, string>) =>
    Object.fromEntries(names.map((name) => [name, from[name]!]));
  container.resources = {
    ...resources,
    ...(limited.length > 0 ? { limits: { ...resources.limits, ...pick(limited, limits) } } : {}),
    ...(requested.length > 0
      ? { requests: { ...resources.requests, ...pick(requested, requests) } }
      : {}),
  };
  return [
    ...(requested.length > 0
      ? [`${requested.join(", ")} request for ${what} ${container.name}`]
      : []),
    ...(limited.length > 0 ? [`${limited.join(", ")} limit for ${what} ${container.name}`] : []),
  ];
}
