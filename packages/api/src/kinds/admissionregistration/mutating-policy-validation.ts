/**
 * Validates MutatingAdmissionPolicies and their bindings, except for the CEL expressions in them
 * (KEP-3962; upstream: admissionregistration/validation).
 */
import type { FieldErrors } from "../../field-error.ts";
import { validateBindingSpec, validatePolicySpec } from "./policy-validation.ts";
import type { MatchResources } from "./rules.ts";
import type { MutatingAdmissionPolicy, MutatingAdmissionPolicyBinding } from "./types.ts";

type Mutation = NonNullable<NonNullable<MutatingAdmissionPolicy["spec"]>["mutations"]>[number];

/**
 * The operations that a policy can mutate. DELETE is excluded, because the object is being removed.
 */
const OPERATIONS = ["*", "CONNECT", "CREATE", "UPDATE"];
const REINVOCATION_POLICIES = ["IfNeeded", "Never"];
const PATCH_TYPES = ["ApplyConfiguration", "JSONPatch"];

export function validateMutatingPolicy(
  { spec = {} }: MutatingAdmissionPolicy,
  errors: FieldErrors,
): void {
  validatePolicySpec(spec, errors);
  validateOperations(spec.matchConstraints, "spec.matchConstraints", errors);
  const { mutations = [], reinvocationPolicy } = spec;
  if (mutations.length === 0) {
    errors.required("spec.mutations", "mutations must contain at least one item");
  }
  mutations.forEach((mutation, index) => {
    validateMutation(mutation, `spec.mutations[${index}]`, errors);
  });
  if (!reinvocationPolicy) {
    errors.required("spec.reinvocationPolicy");
  } else if (!REINVOCATION_POLICIES.includes(reinvocationPolicy)) {
    errors.notSupported("spec.reinvocationPolicy", reinvocationPolicy, REINVOCATION_POLICIES);
  }
}

export function validateMutatingPolicyBinding(
  { spec = {} }: MutatingAdmissionPolicyBinding,
  errors: FieldErrors,
): void {
  validateBindingSpec(spec, errors);
  validateOperations(spec.matchResources, "spec.matchResources", errors);
}

function validateOperations(
  match: MatchResources | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const rules = match?.resourceRules ?? [];
  for (const operation of rules.flatMap(({ operations = [] }) => operations)) {
    if (!OPERATIONS.includes(operation)) {
      errors.notSupported(`${field}.resourceRules.operations`, operation, OPERATIONS);
    }
  }
}

/**
 * Validates a mutation. The field that belongs to the patchType must be set, and the other one must
 * not be set.
 */
function validateMutation(
  { patchType, applyConfiguration, jsonPatch }: Mutation,
  field: string,
  errors: FieldErrors,
): void {
  if (!patchType) return errors.required(`${field}.patchType`);
  if (!PATCH_TYPES.includes(patchType)) {
    return errors.notSupported(`${field}.patchType`, patchType, PATCH_TYPES);
  }
  const parts = { applyConfiguration, jsonPatch };
  const [selected, other] =
    patchType === "JSONPatch"
      ? (["jsonPatch", "applyConfiguration"] as const)
      : (["applyConfiguration", "jsonPatch"] as const);
  if (!parts[selected]) {
    errors.required(`${field}.${selected}`, `must be specified when patchType is ${patchType}`);
  } else if (!parts[selected].expression?.trim()) {
    errors.required(`${field}.${selected}.expression`);
  }
  if (parts[other]) {
    errors.invalid(
      `${field}.${other}`,
      `{${other}}`,
      `must not be specified when patchType is ${patchType}`,
    );
  }
}
