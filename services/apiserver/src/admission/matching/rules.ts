import type { Definitions, KubeObject, LabelMatcher, ResourceDefinition } from "@flotilla/api";
import { has } from "../../request/patterns.ts";
import { type AdmissionAttributes, isReview } from "../plugin.ts";

/**
 * A rule of a webhook or policy. It names the operations and resources to which the webhook or
 * policy applies.
 */
export interface Rule {
  operations?: string[];
  apiGroups?: string[];
  apiVersions?: string[];
  resources?: string[];
  /** Names of objects. Only the rules of policies have this field. */
  resourceNames?: string[];
  scope?: string;
}

const GROUP = "admissionregistration.k8s.io";

/**
 * Returns whether the request bypasses webhooks and policies. Admission configuration objects are
 * exempt from webhooks and policies. Otherwise a broken one could block its own fix.
 */
export const isExempt = ({ definition }: AdmissionAttributes): boolean =>
  definition.group === GROUP;

/**
 * Returns whether the request bypasses policies. Token and access reviews are also exempt from
 * policies (but not from webhooks), so that a broken policy can't lock out all users.
 */
export const isExemptFromPolicies = (attributes: AdmissionAttributes): boolean =>
  isExempt(attributes) || isReview(attributes);

type View = Pick<ResourceDefinition, "group" | "version" | "resource">;

export function ruleMatches(rule: Rule, attributes: AdmissionAttributes, view: View): boolean {
  return (
    has(rule.operations, attributes.operation) &&
    has(rule.apiGroups, view.group) &&
    has(rule.apiVersions, view.version) &&
    (rule.resources ?? []).some((pattern) =>
      resourceMatches(pattern, view.resource, attributes.subresource),
    ) &&
    scopeMatches(rule.scope ?? "*", attributes) &&
    (!rule.resourceNames?.length || rule.resourceNames.includes(attributes.name))
  );
}

/**
 * Returns whether a rule's pattern matches a resource. The pattern "pods" doesn't match
 * subresources of pods. "pods/*" matches both the pods and their subresources.
 */
function resourceMatches(pattern: string, resource: string, subresource: string): boolean {
  const [name, sub = ""] = pattern.split("/") as [string, string?];
  return (name === "*" || name === resource) && (sub === "*" || sub === subresource);
}

function scopeMatches(scope: string, { definition }: AdmissionAttributes): boolean {
  return scope === "*" || (scope === "Namespaced") === definition.namespaced;
}

/**
 * Returns the version in which the rules match the request: its own or, unless matchPolicy is
 * Exact, another group or version that serves the same objects. Returns undefined if no rule
 * matches.
 */
export function matchedView(
  definitions: Definitions,
  rules: readonly Rule[],
  matchPolicy: string | undefined,
  attributes: AdmissionAttributes,
): ResourceDefinition | undefined {
  const { definition } = attributes;
  if (rules.some((rule) => ruleMatches(rule, attributes, definition))) return definition;
  if (matchPolicy === "Exact") return undefined;
  return listEquivalentResources(definitions, definition).find((view) =>
    rules.some((rule) => ruleMatches(rule, attributes, view)),
  );
}

/** Returns the other groups and versions that serve the same stored objects. */
function listEquivalentResources(
  definitions: Definitions,
  definition: ResourceDefinition,
): ResourceDefinition[] {
  if (!definition.storage) return [];
  const { group, resource } = definition.storage;
  return definitions
    .all()
    .filter(
      (other) =>
        other !== definition &&
        other.storage?.group === group &&
        other.storage.resource === resource,
    );
}

/**
 * Returns whether the labels match before or after the request. An object without metadata matches
 * only the empty selector.
 */
export function objectMatches(
  selector: LabelMatcher,
  object: KubeObject | undefined,
  old: KubeObject | undefined,
): boolean {
  if (selector.empty) return true;
  return [object, old].some(
    (one) => one?.metadata !== undefined && selector.matches(one.metadata.labels),
  );
}

/**
 * Returns whether the labels of the object's namespace match, or a Namespace's own labels. Other
 * cluster-scoped objects always match.
 */
export function namespaceMatches(
  selector: LabelMatcher,
  attributes: AdmissionAttributes,
  namespace: KubeObject | undefined,
  object: KubeObject | undefined,
  old: KubeObject | undefined,
): boolean {
  if (selector.empty) return true;
  const { definition } = attributes;
  if (definition.group === "" && definition.resource === "namespaces") {
    return selector.matches((object ?? old)?.metadata?.labels);
  }
  return !definition.namespaced || selector.matches(namespace?.metadata.labels);
}
