import {
  ApiError,
  REASON_CODES,
  type StatusReason,
  type ValidatingAdmissionPolicy,
  type ValidatingAdmissionPolicyBinding,
} from "@flotilla/api";
import { forbidden } from "../../request/errors.ts";
import { pacer } from "../../request/pacer.ts";
import { cachedObjects } from "../../storage/cached.ts";
import { isExemptFromPolicies } from "../matching/rules.ts";
import type { AdmissionAttributes, AdmissionPlugin } from "../plugin.ts";
import {
  compiledOnce,
  listApplications,
  namesFor,
  type PolicyDeps,
  type PolicyRequest,
} from "./applications.ts";
import { type CompiledValidation, compileValidation } from "./compiled.ts";
import { evaluatePolicy, type Failure } from "./evaluate.ts";

const AUDIT_KEY = "validation.policy.admission.k8s.io/validation_failure";

/** A failed validation, with the policy and the binding that it comes from. */
interface Decision extends Failure {
  policy: string;
  binding: string | undefined;
  actions: string[];
}

/**
 * The values of each audit annotation. A policy can produce several, one per binding and parameter.
 */
type AuditAnnotations = Map<string, Set<string>>;

/** Runs ValidatingAdmissionPolicies (KEP-3488). */
export function validatingAdmissionPolicies(deps: PolicyDeps): AdmissionPlugin {
  const compile = compiledOnce(compileValidation);
  return {
    name: "ValidatingAdmissionPolicy",
    validate(attributes, object, old) {
      const bindings = cachedObjects(deps.store, "validatingadmissionpolicybindings", "");
      if (bindings.length === 0 || isExemptFromPolicies(attributes)) return;
      const policies = cachedObjects(deps.store, "validatingadmissionpolicies", "");
      const request = { attributes, object, old, pace: pacer(deps.clock) };
      return validateAll(deps, { policies, bindings, compile }, request);
    },
  };
}

async function validateAll(
  deps: PolicyDeps,
  configured: Parameters<
    typeof listApplications<
      ValidatingAdmissionPolicy,
      ValidatingAdmissionPolicyBinding,
      CompiledValidation
    >
  >[1],
  request: PolicyRequest,
): Promise<void> {
  const decisions: Decision[] = [];
  const collected: AuditAnnotations = new Map();
  for (const application of await listApplications(deps, configured, request)) {
    await request.pace();
    const { policy, binding } = application;
    const counted = (await collectFailures(deps, application, request, collected)).filter(
      ({ ignorable }) => !ignorable || policy.spec?.failurePolicy !== "Ignore",
    );
    for (const failure of counted) {
      const actions = (failure.denies ? undefined : binding?.spec?.validationActions) ?? ["Deny"];
      decisions.push({
        ...failure,
        policy: policy.metadata.name!,
        binding: binding?.metadata.name,
        actions,
      });
    }
  }
  for (const [key, values] of collected) {
    request.attributes.annotations[key] = [...values].join(", ");
  }
  publish(request.attributes, decisions);
}

type Applied = Awaited<
  ReturnType<
    typeof listApplications<
      ValidatingAdmissionPolicy,
      ValidatingAdmissionPolicyBinding,
      CompiledValidation
    >
  >
>[number];

async function collectFailures(
  deps: PolicyDeps,
  application: Applied,
  request: PolicyRequest,
  collected: AuditAnnotations,
): Promise<Failure[]> {
  const errored = (message: string, ignorable = true): Failure => ({
    index: -1,
    message,
    reason: undefined,
    ignorable,
  });
  if ("error" in application) return [{ ...errored(application.error), denies: true }];
  const { policy, compiled } = application;
  const names = await namesFor(deps, request, application);
  const verdict = compiled.conditions.check(() => names);
  if (verdict === "no match") return [];
  if (verdict !== "match") return [errored(verdict.error, verdict.ignorable)];
  const { failures, annotations } = await evaluatePolicy(compiled, names, request.pace);
  for (const { key, value } of annotations) {
    const name = `${policy.metadata.name}/${key}`;
    collected.set(name, (collected.get(name) ?? new Set<string>()).add(value));
  }
  return failures;
}

/**
 * Converts failures to warnings, audit annotations or a rejection, according to each binding's
 * validationActions.
 * @throws ApiError for the first failure with the action Deny.
 */
function publish(attributes: AdmissionAttributes, decisions: readonly Decision[]): void {
  const audited = decisions.filter(({ actions }) => actions.includes("Audit"));
  for (const { policy, binding, message, actions } of decisions) {
    if (actions.includes("Warn")) {
      attributes.warnings.push(
        `Validation failed for ValidatingAdmissionPolicy '${policy}' with binding '${binding}': ${message}`,
      );
    }
  }
  if (audited.length > 0) {
    const entries = audited.map(({ message, policy, binding, index, actions }) => ({
      message,
      policy,
      binding,
      expressionIndex: Math.max(index, 0),
      validationActions: actions,
    }));
    attributes.annotations[AUDIT_KEY] = JSON.stringify(entries);
  }
  const denied = decisions.find(({ actions }) => actions.includes("Deny"));
  if (denied) throw rejection(attributes, denied);
}

function rejection(
  { definition, name }: AdmissionAttributes,
  { policy, binding, message, reason = "Invalid" }: Decision,
): ApiError {
  const withBinding = binding === undefined ? "" : ` with binding '${binding}'`;
  const why = `ValidatingAdmissionPolicy '${policy}'${withBinding} denied request: ${message}`;
  const { status } = forbidden(definition, name, why);
  return new ApiError({
    ...status,
    reason: reason as StatusReason,
    code: REASON_CODES[reason as StatusReason] ?? 422,
    details: { ...status.details, causes: [{ message: why }] },
  });
}
