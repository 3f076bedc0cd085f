/** Validates roles and bindings (upstream: pkg/apis/rbac/validation). */
import type { FieldErrors } from "../../field-error.ts";
import { dns1123SubdomainErrors, pathSegmentErrors } from "../../names.ts";
import { immutable, isUsableSelector, validateLabelSelector } from "../../validation/common.ts";
import type { ClusterRole, Role, RoleBinding } from "./types.ts";

const RBAC_GROUP = "rbac.authorization.k8s.io";
const SUBJECT_KINDS = ["ServiceAccount", "User", "Group"];

export const roleName = (name: string): string[] => pathSegmentErrors(name);

export function validateRules(
  rules: Role["rules"],
  { namespaced }: { namespaced: boolean },
  errors: FieldErrors,
): void {
  (rules ?? []).forEach((rule, index) => {
    const at = `rules[${index}]`;
    if ((rule.verbs ?? []).length === 0) {
      errors.required(`${at}.verbs`, "verbs must contain at least one value");
    }

    const urls = rule.nonResourceURLs ?? [];
    if (urls.length > 0) {
      if (namespaced) {
        errors.invalid(
          `${at}.nonResourceURLs`,
          urls,
          "namespaced rules cannot apply to non-resource URLs",
        );
      }
      if (
        (rule.apiGroups ?? []).length > 0 ||
        (rule.resources ?? []).length > 0 ||
        (rule.resourceNames ?? []).length > 0
      ) {
        errors.invalid(
          `${at}.nonResourceURLs`,
          urls,
          "rules cannot apply to both regular resources and non-resource URLs",
        );
      }
      return;
    }

    if ((rule.apiGroups ?? []).length === 0) {
      errors.required(`${at}.apiGroups`, "resource rules must supply at least one api group");
    }
    if ((rule.resources ?? []).length === 0) {
      errors.required(`${at}.resources`, "resource rules must supply at least one resource");
    }
  });
}

/**
 * Validates an aggregation rule. An aggregated ClusterRole needs at least one selector for the
 * roles that it combines.
 */
export function validateAggregation(
  rule: ClusterRole["aggregationRule"],
  errors: FieldErrors,
): void {
  if (!rule) return;
  const at = "aggregationRule.clusterRoleSelectors";
  const selectors = rule.clusterRoleSelectors ?? [];
  if (selectors.length === 0) {
    errors.required(at, "at least one clusterRoleSelector required if aggregationRule is non-nil");
  }
  selectors.forEach((selector, index) => {
    validateLabelSelector(selector, `${at}[${index}]`, errors);
    if (!isUsableSelector(selector)) {
      errors.invalid(`${at}[${index}]`, null, "invalid label selector.");
    }
  });
}

/** Fills in the API group of the role reference, and of subjects that are users or groups. */
export function defaultBinding(binding: RoleBinding): void {
  if (binding.roleRef) binding.roleRef.apiGroup ||= RBAC_GROUP;
  for (const subject of binding.subjects ?? []) {
    if (subject.kind !== "ServiceAccount") subject.apiGroup ||= RBAC_GROUP;
  }
}

export function validateBinding(
  binding: RoleBinding,
  roleKinds: readonly string[],
  errors: FieldErrors,
): void {
  const { roleRef } = binding;
  if (roleRef?.apiGroup !== RBAC_GROUP) {
    errors.notSupported("roleRef.apiGroup", roleRef?.apiGroup ?? "", [RBAC_GROUP]);
  }
  if (!roleKinds.includes(roleRef?.kind ?? "")) {
    errors.notSupported("roleRef.kind", roleRef?.kind ?? "", roleKinds);
  }
  if (!roleRef?.name) {
    errors.required("roleRef.name");
  } else {
    errors.invalidEach("roleRef.name", roleRef.name, pathSegmentErrors(roleRef.name));
  }
  (binding.subjects ?? []).forEach((subject, index) => {
    const at = `subjects[${index}]`;
    if (!subject.name) errors.required(`${at}.name`);
    if (!SUBJECT_KINDS.includes(subject.kind)) {
      errors.notSupported(`${at}.kind`, subject.kind ?? "", SUBJECT_KINDS);
    } else if (subject.kind === "ServiceAccount") {
      if (subject.name) {
        errors.invalidEach(`${at}.name`, subject.name, dns1123SubdomainErrors(subject.name));
      }
      if (subject.apiGroup) errors.notSupported(`${at}.apiGroup`, subject.apiGroup, [""]);
      if (!subject.namespace && roleKinds.length === 1) errors.required(`${at}.namespace`);
    } else if (subject.apiGroup !== RBAC_GROUP) {
      errors.notSupported(`${at}.apiGroup`, subject.apiGroup ?? "", [RBAC_GROUP]);
    }
  });
}

export function validateBindingUpdate(
  binding: RoleBinding,
  old: RoleBinding,
  errors: FieldErrors,
): void {
  if (old.roleRef) {
    const before = errors.list.length;
    immutable("roleRef", binding.roleRef, old.roleRef, errors);
    if (errors.list.length > before) {
      errors.list.length = before;
      const { apiGroup = "", kind = "", name = "" } = binding.roleRef ?? {};
      errors.invalid(
        "roleRef",
        { APIGroup: apiGroup, Kind: kind, Name: name },
        "cannot change roleRef",
      );
    }
  }
}
