import { podQosClass } from "../kinds/core/pod-spec/resources.ts";
import type { PersistentVolumeClaim, Pod, ResourceQuota } from "../kinds/core/types.ts";
import { matchesRequirement, type SelectorOperator } from "../selectors.ts";
import type { KubeObject } from "../types.ts";
import type { QuotaTarget } from "./usage.ts";

interface ScopeRequirement {
  scopeName: string;
  operator: string;
  values?: string[];
}

/**
 * Returns the requirements of spec.scopes and spec.scopeSelector. A scope in spec.scopes means that
 * it must exist.
 */
export function scopeRequirements({ spec }: ResourceQuota): ScopeRequirement[] {
  return [
    ...(spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: "Exists" })),
    ...((spec?.scopeSelector?.matchExpressions ?? []) as ScopeRequirement[]),
  ];
}

/**
 * Returns whether the object is in all scopes of the quota. Only pods and claims can be in a scope.
 */
export function inQuotaScopes(
  quota: ResourceQuota,
  target: QuotaTarget,
  object: KubeObject,
): boolean {
  const requirements = scopeRequirements(quota);
  if (requirements.length === 0) return true;
  if (target.group !== "") return false;
  if (target.resource === "persistentvolumeclaims") {
    return requirements.every((one) => claimInScope(one, object as PersistentVolumeClaim));
  }
  return target.resource === "pods" && requirements.every((one) => podInScope(one, object as Pod));
}

/** Returns whether a pod has an active deadline, which puts it in the scope "Terminating". */
export const isTerminating = ({ spec }: Pod): boolean => (spec?.activeDeadlineSeconds ?? -1) >= 0;

function podInScope({ scopeName, operator, values = [] }: ScopeRequirement, pod: Pod): boolean {
  const { spec } = pod;
  if (!spec) return false;
  switch (scopeName) {
    case "Terminating":
      return isTerminating(pod);
    case "NotTerminating":
      return !isTerminating(pod);
    case "BestEffort":
      return podQosClass(spec) === "BestEffort";
    case "NotBestEffort":
      return podQosClass(spec) !== "BestEffort";
    case "PriorityClass":
      return classMatches(operator, values, spec.priorityClassName ?? "");
    case "CrossNamespacePodAffinity":
      return crossesNamespaces(spec.affinity);
    default:
      return false;
  }
}

/**
 * Returns whether a claim matches a quota scope. While a claim's volume moves from one class to
 * another, the claim counts for both.
 */
function claimInScope(
  { scopeName, operator, values = [] }: ScopeRequirement,
  claim: PersistentVolumeClaim,
): boolean {
  if (scopeName !== "VolumeAttributesClass") return false;
  const names = listAttributesClasses(claim);
  return (names.length > 0 ? names : [""]).some((name) => classMatches(operator, values, name));
}

/** Returns a claim's requested, current and target VolumeAttributesClasses. */
export function listAttributesClasses({ spec, status }: PersistentVolumeClaim): string[] {
  const target = status?.modifyVolumeStatus?.targetVolumeAttributesClassName;
  const named = [spec?.volumeAttributesClassName, status?.currentVolumeAttributesClassName, target];
  return [...new Set(named.filter((name): name is string => Boolean(name)))];
}

const OPERATORS: Record<string, SelectorOperator> = {
  In: "in",
  NotIn: "notin",
  Exists: "exists",
  DoesNotExist: "!",
};

/** Compares a class with the values of a scope. An empty name means that there is no class. */
function classMatches(operator: string, values: string[], name: string): boolean {
  const known = OPERATORS[operator];
  return (
    known !== undefined &&
    matchesRequirement(
      { key: "class", operator: known, values },
      name === "" ? {} : { class: name },
    )
  );
}

interface AffinityTerms {
  requiredDuringSchedulingIgnoredDuringExecution?: AffinityTerm[];
  preferredDuringSchedulingIgnoredDuringExecution?: { podAffinityTerm: AffinityTerm }[];
}

interface AffinityTerm {
  namespaces?: string[];
  namespaceSelector?: object;
}

function crossesNamespaces(affinity: unknown): boolean {
  const { podAffinity, podAntiAffinity } = (affinity ?? {}) as {
    podAffinity?: AffinityTerms;
    podAntiAffinity?: AffinityTerms;
  };
  return [podAffinity, podAntiAffinity].some((terms) => {
    const preferred = (terms?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
      ({ podAffinityTerm }) => podAffinityTerm,
    );
    const all = [...(terms?.requiredDuringSchedulingIgnoredDuringExecution ?? []), ...preferred];
    return all.some(
      (term) => (term.namespaces?.length ?? 0) > 0 || term.namespaceSelector !== undefined,
    );
  });
}
