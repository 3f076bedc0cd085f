/** Validates ResourceQuotas (upstream: ValidateResourceQuota). */

import type { FieldErrors } from "../../../field-error.ts";
import { internalForm } from "../../../internal/form.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { isExtendedResourceName, qualifiedNameErrors } from "../../../names.ts";
import { parseQuantity, type ResourceList } from "../../../quantity.ts";
import { asSent } from "../../../schema/as-sent.ts";
import { FIELD_IMMUTABLE, NON_NEGATIVE } from "../../../validation/common.ts";
import { validateResourceName } from "../pod-spec/validation/resources.ts";
import type { ResourceQuota } from "../types.ts";

const OBJECTS = [
  "pods",
  "resourcequotas",
  "services",
  "replicationcontrollers",
  "secrets",
  "configmaps",
  "persistentvolumeclaims",
].concat(["services.nodeports", "services.loadbalancers"]);
const COMPUTE = ["cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];
const STORAGE = [
  "ephemeral-storage",
  "requests.ephemeral-storage",
  "limits.ephemeral-storage",
  "requests.storage",
];
const STANDARD = new Set([...OBJECTS, ...COMPUTE, ...STORAGE]);
const HUGE_PAGES = /^(requests\.)?hugepages-/;
const POD_RESOURCES = new Set(["pods", ...COMPUTE]);
const CLAIM_RESOURCES = new Set(["persistentvolumeclaims", "requests.storage"]);
/** These scopes select objects by the name of a class. The other scopes have no values. */
const CLASS_SCOPES = ["PriorityClass", "VolumeAttributesClass"];
const SCOPES = [
  "Terminating",
  "NotTerminating",
  "BestEffort",
  "NotBestEffort",
  "CrossNamespacePodAffinity",
  ...CLASS_SCOPES,
];
const OPERATORS = ["In", "NotIn", "Exists", "DoesNotExist"];

type Spec = NonNullable<ResourceQuota["spec"]>;

export function validateQuota({ spec = {} }: ResourceQuota, errors: FieldErrors): void {
  validateList(spec.hard, "spec.hard", errors);
  validateScopes(spec.scopes ?? [], spec.hard ?? {}, "spec.scopes", errors);
  validateSelector(spec, errors);
}

export function validateQuotaUpdate(
  quota: ResourceQuota,
  old: ResourceQuota,
  errors: FieldErrors,
): void {
  if (!sameMembers(quota.spec?.scopes ?? [], old.spec?.scopes ?? [])) {
    errors.invalid("spec.scopes", asSent(quota.spec, "scopes"), FIELD_IMMUTABLE);
  }
}

const sameMembers = (a: readonly string[], b: readonly string[]): boolean =>
  jsonEqual([...new Set(a)].sort(), [...new Set(b)].sort());

export function validateQuotaStatus(
  { status = {} }: ResourceQuota,
  _old: ResourceQuota,
  errors: FieldErrors,
): void {
  validateList(status.hard, "status.hard", errors);
  validateList(status.used, "status.used", errors);
}

function validateList(list: ResourceList | undefined, field: string, errors: FieldErrors): void {
  for (const [name, text] of Object.entries(list ?? {})) {
    const at = `${field}[${name}]`;
    if (HUGE_PAGES.test(name)) {
      errors.invalidEach(at, name, qualifiedNameErrors(name));
    } else {
      validateResourceName(name, at, errors);
    }
    if (!name.includes("/") && !isStandard(name)) {
      errors.invalid(at, name, "must be a standard resource for quota");
    }
    validateAmount(name, text, at, errors);
  }
}

/** Checks how much of a resource a quota allows or a node has. */
export function validateAmount(
  name: string,
  text: string,
  field: string,
  errors: FieldErrors,
): void {
  const { nanos } = parseQuantity(text);
  if (nanos < 0n) errors.invalid(field, text, NON_NEGATIVE);
  if (nanos % 1_000_000_000n !== 0n && isCounted(name)) {
    errors.invalid(field, text, "must be an integer");
  }
}

const isStandard = (name: string): boolean => STANDARD.has(name) || HUGE_PAGES.test(name);

/** Returns whether the quantity must be an integer, as for object counts and extended resources. */
const isCounted = (name: string): boolean =>
  OBJECTS.includes(name) ||
  (isExtendedResourceName(name) && qualifiedNameErrors(`requests.${name}`).length === 0);

function validateScopes(
  scopes: readonly string[],
  hard: ResourceList,
  field: string,
  errors: FieldErrors,
): void {
  const unsupported = unsupportedCounts(hard);
  for (const scope of scopes) {
    if (!SCOPES.includes(scope)) errors.invalid(field, scopes, "unsupported scope");
    for (let left = unsupported(scope); left > 0; left--) {
      errors.invalid(field, scopes, "unsupported scope applied to resource");
    }
  }
  for (const [a, b] of [
    ["BestEffort", "NotBestEffort"],
    ["Terminating", "NotTerminating"],
  ] as const) {
    if (scopes.includes(a) && scopes.includes(b)) {
      errors.invalid(field, scopes, "conflicting scopes");
    }
  }
}

/**
 * Returns a function that counts the resources to which a scope doesn't apply. Upstream reports an
 * error for each.
 */
function unsupportedCounts(hard: ResourceList): (scope: string) => number {
  const standard = Object.keys(hard).filter(isStandard);
  const counts = new Map(
    SCOPES.map((scope): [string, number] => [
      scope,
      standard.filter((name) => !appliesTo(scope, name)).length,
    ]),
  );
  return (scope) => counts.get(scope) ?? 0;
}

function appliesTo(scope: string, resource: string): boolean {
  if (scope === "BestEffort") return resource === "pods";
  if (scope === "VolumeAttributesClass") return CLAIM_RESOURCES.has(resource);
  return !SCOPES.includes(scope) || POD_RESOURCES.has(resource);
}

function validateSelector({ scopes, scopeSelector, hard = {} }: Spec, errors: FieldErrors): void {
  const at = "spec.scopeSelector.matchExpressions";
  const names: string[] = [];
  const unsupported = unsupportedCounts(hard);
  let badValue: unknown;

  for (const { scopeName, operator, values = [] } of scopeSelector?.matchExpressions ?? []) {
    names.push(scopeName);
    if (!SCOPES.includes(scopeName)) {
      errors.invalid(`${at}.scopeName`, scopeName, "unsupported scope");
    }
    for (let left = unsupported(scopeName); left > 0; left--) {
      badValue ??= internalForm("core/v1.ScopeSelector", scopeSelector);
      errors.invalid(at, badValue, "unsupported scope applied to resource");
    }

    if (!CLASS_SCOPES.includes(scopeName) && SCOPES.includes(scopeName) && operator !== "Exists") {
      const problem =
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
      errors.invalid(`${at}.operator`, operator, problem);
    }

    if (!OPERATORS.includes(operator)) {
      errors.invalid(`${at}.operator`, operator, "not a valid selector operator");
    } else if (operator.endsWith("In")) {
      if (values.length === 0) {
        errors.required(
          `${at}.values`,
          "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector",
        );
      }
    } else if (values.length > 0) {
      errors.invalid(
        `${at}.values`,
        values,
        "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector",
      );
    }
  }

  for (const [a, b] of [
    ["BestEffort", "NotBestEffort"],
    ["Terminating", "NotTerminating"],
  ] as const) {
    if (names.includes(a) && names.includes(b)) errors.invalid(at, scopes, "conflicting scopes");
  }
}
