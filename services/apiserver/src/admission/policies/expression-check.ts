/**
 * Compiles the expressions of policies and webhooks when these are created or updated, and rejects
 * those that don't compile.
 */
import {
  type FieldError,
  FieldErrors,
  type KubeObject,
  type MutatingAdmissionPolicy,
  type ResourceDefinition,
  type ValidatingAdmissionPolicy,
} from "@flotilla/api";
import {
  type Compiled,
  compileWebhookCondition,
  type PatchType,
  type PolicyCompiler,
  reportProblem,
} from "@flotilla/kube-cel";
import { sortByField } from "../../request/field-order.ts";
import type { MatchCondition } from "../matching/match-conditions.ts";
import type { Policy } from "./applications.ts";
import { compilerFor, patchExpression } from "./compiled.ts";

// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
type Check = (object: any, errors: FieldErrors) => void;

const CHECKS: Record<string, Check> = {
  MutatingAdmissionPolicy: checkMutations,
  ValidatingAdmissionPolicy: checkValidations,
  ValidatingWebhookConfiguration: checkWebhooks,
  MutatingWebhookConfiguration: checkWebhooks,
};

const ORDER = [
  ...["expression", "name"].map((name) => `spec.matchConditions.${name}`),
  ...["name", "expression"].map((name) => `spec.variables.${name}`),
  "spec.validations",
  ...["expression", "messageExpression", "message", "reason"].map(
    (name) => `spec.validations.${name}`,
  ),
  "spec.auditAnnotations",
  ...["key", "valueExpression"].map((name) => `spec.auditAnnotations.${name}`),
  "spec.mutations",
  "spec.reinvocationPolicy",
];

/**
 * Adds these checks to the kinds of admissionregistration.k8s.io. Other kinds are returned
 * unchanged.
 */
export function withExpressionChecks(definition: ResourceDefinition): ResourceDefinition {
  const check =
    definition.group === "admissionregistration.k8s.io" ? CHECKS[definition.kind] : undefined;
  if (!check) return definition;

  const { strategy } = definition;
  return {
    ...definition,
    strategy: {
      ...strategy,
      validateCreate(object: KubeObject, errors: FieldErrors) {
        strategy.validateCreate?.(object, errors);
        check(object, errors);
        sortByField(errors, ORDER);
      },
      validateUpdate(object: KubeObject, old: KubeObject, errors: FieldErrors, context) {
        strategy.validateUpdate?.(object, old, errors, context);
        // An unchanged spec isn't checked again. Upstream is lenient here too: it skips unchanged
        // match conditions, and compiles other stored expressions in a more permissive environment.
        const same =
          JSON.stringify(object["spec"] ?? object["webhooks"]) ===
          JSON.stringify(old["spec"] ?? old["webhooks"]);
        if (!same) check(object, errors);
        sortByField(errors, ORDER);
      },
    } satisfies ResourceDefinition["strategy"],
  };
}

function each<T>(
  list: readonly T[] | undefined,
  field: string,
  check: (item: T, at: string) => void,
): void {
  for (const [index, item] of (list ?? []).entries()) check(item, `spec.${field}[${index}]`);
}

/**
 * Checks the fields that all policies share. Variables come first, since the other expressions use
 * them.
 */
function checkCommon({ spec = {} }: Policy, compiler: PolicyCompiler, errors: FieldErrors): void {
  each(spec.variables, "variables", ({ name = "", expression = "" }, at) => {
    report(expression, `${at}.expression`, errors, () => compiler.variable(name, expression));
  });
  each(spec.matchConditions, "matchConditions", ({ expression = "" }, at) => {
    report(expression.trim(), `${at}.expression`, errors, () =>
      compiler.condition(expression.trim()),
    );
  });
}

function checkMutations(policy: MutatingAdmissionPolicy, errors: FieldErrors): void {
  const compiler = compilerFor(policy);
  checkCommon(policy, compiler, errors);
  each(policy.spec?.mutations, "mutations", (mutation, at) => {
    const expression = patchExpression(mutation).trim();
    const fields = ["jsonPatch", "applyConfiguration"];
    const [field, other] = mutation.patchType === "JSONPatch" ? fields : fields.reverse();
    const found = new FieldErrors();
    report(expression, `${at}.${field}.expression`, found, () =>
      compiler.mutation(mutation.patchType as PatchType, expression),
    );
    errors.insert(found, (error) => error.field === `${at}.${other}`);
  });
}

function checkValidations(policy: ValidatingAdmissionPolicy, errors: FieldErrors): void {
  const { spec = {} } = policy;
  const compiler = compilerFor(policy);
  checkCommon(policy, compiler, errors);
  each(spec.validations, "validations", ({ expression, messageExpression = "" }, at) => {
    report(expression, `${at}.expression`, errors, () => compiler.validation(expression));
    report(messageExpression, `${at}.messageExpression`, errors, () =>
      compiler.message(messageExpression),
    );
  });
  each(spec.auditAnnotations, "auditAnnotations", ({ valueExpression }, at) => {
    report(valueExpression, `${at}.valueExpression`, errors, () =>
      compiler.annotation(valueExpression.trim()),
    );
  });
}

function checkWebhooks(
  { webhooks = [] }: { webhooks?: { matchConditions?: MatchCondition[] }[] },
  errors: FieldErrors,
): void {
  for (const [i, { matchConditions = [] }] of webhooks.entries()) {
    for (const [j, { expression = "" }] of matchConditions.entries()) {
      const at = `webhooks[${i}].matchConditions[${j}]`;
      const found = new FieldErrors();
      report(expression.trim(), `${at}.expression`, found, () =>
        compileWebhookCondition(expression.trim()),
      );
      errors.insert(found, (error) => isAfterExpression(error, i, j));
    }
  }
}

/**
 * Returns whether upstream finds an error after those about the expression of the condition `j` of
 * the webhook `i`.
 */
function isAfterExpression({ type, field }: FieldError, i: number, j: number): boolean {
  const [, webhook = "", condition, rest = ""] =
    /^webhooks\[(\d+)\]\.(?:matchConditions\[(\d+)\]\.)?(.*)$/.exec(field) ?? [];
  if (Number(webhook) !== i) return Number(webhook) > i;
  if (condition !== undefined) return Number(condition) >= j;
  return rest.startsWith("admissionReviewVersions") || type === "FieldValueDuplicate";
}

function report(
  expression: string | undefined,
  field: string,
  errors: FieldErrors,
  compile: () => Compiled,
): void {
  if (errors.isFull) return; // the object is rejected already
  if (!expression?.trim()) return; // the kind's own validation reports a missing expression
  reportProblem(compile(), field, errors);
}
