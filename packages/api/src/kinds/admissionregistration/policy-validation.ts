/**
 * Checks what validating and mutating policies have in common, and their bindings. The API server
 * checks the CEL expressions.
 */
import { afterLast, hasLength } from "@flotilla/base";
import type { FieldErrors } from "../../field-error.ts";
import { dns1035LabelErrors, dns1123SubdomainErrors, pathSegmentErrors } from "../../names.ts";
import { validateLabelSelector } from "../../validation/common.ts";
import { FAILURE_POLICIES, validateMatchConditions, validateMatchResources } from "./rules.ts";
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from "./types.ts";

type PolicySpec = NonNullable<(ValidatingAdmissionPolicy | MutatingAdmissionPolicy)["spec"]>;
type BindingSpec = NonNullable<
  (ValidatingAdmissionPolicyBinding | MutatingAdmissionPolicyBinding)["spec"]
>;

const IDENTIFIER = /^[_a-zA-Z][_a-zA-Z0-9]*$/;
const RESERVED = new Set(
  "true false null in as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);

export function validatePolicySpec(spec: PolicySpec, errors: FieldErrors): void {
  if (spec.failurePolicy === undefined) {
    errors.required("spec.failurePolicy");
  } else if (!FAILURE_POLICIES.includes(spec.failurePolicy)) {
    errors.notSupported("spec.failurePolicy", spec.failurePolicy, FAILURE_POLICIES);
  }
  if (spec.paramKind) validateParamKind(spec.paramKind, errors);
  if (!spec.matchConstraints) {
    errors.required("spec.matchConstraints");
  } else {
    validateMatchResources(spec.matchConstraints, "spec.matchConstraints", errors);
    if ((spec.matchConstraints.resourceRules ?? []).length === 0) {
      errors.required("spec.matchConstraints.resourceRules");
    }
  }
  validateMatchConditions(spec.matchConditions ?? [], "spec.matchConditions", errors);
  validateVariables(spec.variables ?? [], errors);
}

function validateParamKind(
  { apiVersion, kind }: NonNullable<PolicySpec["paramKind"]>,
  errors: FieldErrors,
): void {
  const at = "spec.paramKind";
  if (!apiVersion) {
    errors.required(`${at}.apiVersion`);
  } else {
    const parts = apiVersion.split("/");
    const version = afterLast(apiVersion, "/");
    if (parts.length > 2) {
      errors.invalid(
        `${at}.apiVersion`,
        apiVersion,
        `unexpected GroupVersion string: ${apiVersion}`,
      );
    } else {
      const group = hasLength(parts, 2) ? parts[0] : "";
      const problems = group === "" ? [] : dns1123SubdomainErrors(group);
      if (problems.length > 0) errors.invalid(`${at}.apiVersion`, group, problems.join(","));
      if (version === "") {
        errors.invalid(`${at}.apiVersion`, apiVersion, "version must be specified");
      } else if (dns1035LabelErrors(version).length > 0) {
        errors.invalid(`${at}.apiVersion`, version, dns1035LabelErrors(version).join(","));
      }
    }
  }

  if (!kind) {
    errors.required(`${at}.kind`);
  } else if (dns1035LabelErrors(kind.toLowerCase()).length > 0) {
    const problems = dns1035LabelErrors(kind.toLowerCase()).join(",");
    errors.invalid(
      `${at}.kind`,
      kind,
      `may have mixed case, but should otherwise match: ${problems}`,
    );
  }
}

function validateVariables(
  variables: NonNullable<PolicySpec["variables"]>,
  errors: FieldErrors,
): void {
  variables.forEach(({ name, expression }, index) => {
    const at = `spec.variables[${index}]`;
    if (!name?.trim()) {
      errors.required(`${at}.name`, "name is not specified");
    } else if (!IDENTIFIER.test(name) || RESERVED.has(name)) {
      errors.invalid(`${at}.name`, name, "must be a valid CEL identifier");
    }
    if (!expression?.trim()) errors.required(`${at}.expression`, "expression is not specified");
  });
}

export function validateBindingSpec(spec: BindingSpec, errors: FieldErrors): void {
  if (!spec.policyName) {
    errors.required("spec.policyName");
  } else {
    errors.invalidEach("spec.policyName", spec.policyName, dns1123SubdomainErrors(spec.policyName));
  }
  if (spec.paramRef) validateParamRef(spec.paramRef, "spec.paramRef", errors);
  if (spec.matchResources) {
    validateMatchResources(spec.matchResources, "spec.matchResources", errors);
  }
}

function validateParamRef(
  ref: NonNullable<BindingSpec["paramRef"]>,
  field: string,
  errors: FieldErrors,
): void {
  const exclusive = "name and selector are mutually exclusive";
  if (ref.name) {
    errors.invalidEach(`${field}.name`, ref.name, pathSegmentErrors(ref.name));
    if (ref.selector) errors.forbidden(`${field}.name`, exclusive);
  }
  if (ref.selector) {
    validateLabelSelector(ref.selector, `${field}.selector`, errors);
    if (ref.name) errors.forbidden(`${field}.selector`, exclusive);
  }
  if (!ref.name && !ref.selector) {
    errors.required(field, "one of name or selector must be specified");
  }
  const action = ref.parameterNotFoundAction;
  if (!action) {
    errors.required(`${field}.parameterNotFoundAction`);
  } else if (action !== "Allow" && action !== "Deny") {
    errors.notSupported(`${field}.parameterNotFoundAction`, action, ["Deny", "Allow"]);
  }
}
