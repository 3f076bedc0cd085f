import { apiError } from "@flotilla/api";
import { has, pathMatches } from "../request/patterns.ts";
import type { Attributes, PolicyRule } from "./authorizer.ts";

/** Returns whether one RBAC rule allows the request. */
export function ruleAllows(rule: PolicyRule, a: Attributes): boolean {
  if (!has(rule.verbs, a.verb)) return false;
  if (!a.isResource) return (rule.nonResourceURLs ?? []).some((url) => pathMatches(url, a.path));
  if (!has(rule.apiGroups, a.group)) return false;
  if (
    !(rule.resources ?? []).some((pattern) => resourceMatches(pattern, a.resource, a.subresource))
  ) {
    return false;
  }
  const names = rule.resourceNames ?? [];
  return names.length === 0 || names.includes(a.name);
}

/**
 * Returns whether a rule's pattern matches a resource. Patterns are "*", "pods", "pods/log", and a
 * star before "/scale" for the subresource `scale` of all resources.
 */
function resourceMatches(pattern: string, resource: string, subresource: string): boolean {
  if (pattern === "*") return true;
  const requested = subresource === "" ? resource : `${resource}/${subresource}`;
  return pattern === requested || (subresource !== "" && pattern === `*/${subresource}`);
}

/**
 * Maximum number of permissions that are checked. A rule grants each combination of its verbs,
 * groups, resources and names, so 2 KB can be 100,000,000 permissions to check.
 */
const MAX_PERMISSIONS = 50_000;

function permissionCount({
  verbs = [],
  apiGroups = [],
  resources = [],
  resourceNames = [],
  nonResourceURLs = [],
}: PolicyRule): number {
  // Empty lists count as one, because `split` still loops over the others.
  const count = (list: readonly string[]) => Math.max(list.length, 1);
  return (
    count(verbs) *
    (nonResourceURLs.length + count(apiGroups) * count(resources) * count(resourceNames))
  );
}

/**
 * Returns the permissions in `requested` that `owned` doesn't cover (upstream's validation.Covers).
 * Users can only grant what they hold.
 * @throws ApiError RequestEntityTooLarge
 */
export function findUncoveredRules(
  owned: readonly PolicyRule[],
  requested: readonly PolicyRule[],
): PolicyRule[] {
  if (requested.reduce((sum, rule) => sum + permissionCount(rule), 0) > MAX_PERMISSIONS) {
    const problem = `a role with more than ${MAX_PERMISSIONS} permissions needs the verb "escalate" or "bind"`;
    throw apiError("RequestEntityTooLarge", `Request entity too large: ${problem}`);
  }
  return requested.flatMap(split).filter((one) => !owned.some((rule) => covers(rule, one)));
}

/**
 * Combines the verbs of rules that apply to the same resource, for messages. Each verb for a
 * non-resource URL remains a separate rule.
 */
export function compact(rules: readonly PolicyRule[]): PolicyRule[] {
  const groups = Map.groupBy(rules, ({ verbs, ...what }) =>
    JSON.stringify([what, what.nonResourceURLs && verbs]),
  );
  return [...groups.values()].map((same) =>
    same[0]?.nonResourceURLs
      ? same[0]
      : { ...same[0], verbs: same.flatMap(({ verbs }) => verbs ?? []) },
  );
}

/** Splits a rule into rules with one verb, group, resource and name each. */
function split(rule: PolicyRule): PolicyRule[] {
  const out: PolicyRule[] = [];
  for (const verb of rule.verbs ?? []) {
    for (const url of rule.nonResourceURLs ?? []) {
      out.push({ verbs: [verb], nonResourceURLs: [url] });
    }
    for (const group of rule.apiGroups ?? []) {
      for (const resource of rule.resources ?? []) {
        const base = { verbs: [verb], apiGroups: [group], resources: [resource] };
        const names = rule.resourceNames ?? [];
        if (names.length === 0) out.push(base);
        for (const name of names) out.push({ ...base, resourceNames: [name] });
      }
    }
  }
  return out;
}

function covers(rule: PolicyRule, one: PolicyRule): boolean {
  if (!one.verbs?.every((verb) => has(rule.verbs, verb))) return false;
  const url = one.nonResourceURLs?.[0];
  if (url !== undefined) {
    return (rule.nonResourceURLs ?? []).some((pattern) => pathMatches(pattern, url));
  }
  if (!one.apiGroups?.every((group) => has(rule.apiGroups, group))) return false;
  // Only the first slash separates a subresource.
  const [, resource = "", subresource = ""] = /^([^/]*)(?:\/(.*))?$/s.exec(one.resources![0]!)!;
  if (!(rule.resources ?? []).some((pattern) => resourceMatches(pattern, resource, subresource))) {
    return false;
  }
  const names = rule.resourceNames ?? [];
  const name = one.resourceNames?.[0];
  return names.length === 0 || (name !== undefined && names.includes(name));
}
