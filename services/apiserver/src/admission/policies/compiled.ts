import {
  type LabelMatcher,
  labelSelectorMatcher,
  type MutatingAdmissionPolicy,
  type ValidatingAdmissionPolicy,
} from "@flotilla/api";
import { DYN } from "@flotilla/cel";
import { type Compiled, type PatchType, PolicyCompiler } from "@flotilla/kube-cel";
import { MatchConditions } from "../matching/match-conditions.ts";
import type { Rule } from "../matching/rules.ts";

/**
 * A compiled validation. If `check` didn't compile, the policy's failurePolicy decides whether
 * requests fail.
 */
export interface Validation {
  check: Compiled;
  message: string | undefined;
  messageExpression: Compiled | undefined;
  reason: string | undefined;
}

/** matchConstraints of a policy, or matchResources of a binding. */
export interface Constraints {
  rules: Rule[];
  excluded: Rule[];
  matchPolicy: string | undefined;
  namespaceSelector: LabelMatcher;
  objectSelector: LabelMatcher;
}

/** The fields that validating and mutating policies have in common. */
export interface CompiledMatch {
  constraints: Constraints;
  conditions: MatchConditions;
  variables: { name: string; value: Compiled }[];
}

export interface CompiledValidation extends CompiledMatch {
  validations: Validation[];
  auditAnnotations: { key: string; value: Compiled }[];
}

export interface Mutation {
  patchType: PatchType;
  patch: Compiled;
}

export interface CompiledMutation extends CompiledMatch {
  mutations: Mutation[];
}

type AnyPolicy = ValidatingAdmissionPolicy | MutatingAdmissionPolicy;
type MatchResources = NonNullable<NonNullable<AnyPolicy["spec"]>["matchConstraints"]>;

/**
 * Creates the compiler for a policy's expressions. Objects and parameters have no static type,
 * since they can be of any kind.
 */
export const compilerFor = ({ spec }: AnyPolicy): PolicyCompiler =>
  new PolicyCompiler({ object: DYN, params: spec?.paramKind ? DYN : undefined });

/**
 * Compiles the fields that all policies share. This comes first, since the other expressions may
 * use the variables.
 */
function compileMatch({ spec = {} }: AnyPolicy, compiler: PolicyCompiler): CompiledMatch {
  return {
    constraints: compileConstraints(spec.matchConstraints ?? {}),
    conditions: new MatchConditions(spec.matchConditions ?? [], (expression) =>
      compiler.condition(expression),
    ),
    variables: (spec.variables ?? []).map(({ name = "", expression = "" }) => ({
      name,
      value: compiler.variable(name, expression),
    })),
  };
}

export function compileValidation(policy: ValidatingAdmissionPolicy): CompiledValidation {
  const compiler = compilerFor(policy);
  const { validations = [], auditAnnotations = [] } = policy.spec ?? {};
  return {
    ...compileMatch(policy, compiler),
    validations: validations.map(({ expression, message, messageExpression, reason }) => ({
      check: compiler.validation(expression),
      message,
      messageExpression: messageExpression ? compiler.message(messageExpression) : undefined,
      reason,
    })),
    auditAnnotations: auditAnnotations.map(({ key, valueExpression }) => ({
      key,
      value: compiler.annotation(valueExpression),
    })),
  };
}

export function compileMutation(policy: MutatingAdmissionPolicy): CompiledMutation {
  const compiler = compilerFor(policy);
  return {
    ...compileMatch(policy, compiler),
    mutations: (policy.spec?.mutations ?? []).map((mutation) => {
      const patchType = mutation.patchType as PatchType;
      return { patchType, patch: compiler.mutation(patchType, patchExpression(mutation)) };
    }),
  };
}

type MutationSpec = NonNullable<NonNullable<MutatingAdmissionPolicy["spec"]>["mutations"]>[number];

/**
 * Returns the expression of a mutation, or "" if its patchType is unknown. The policy's own
 * validation rejects an unknown type.
 */
export function patchExpression({
  patchType,
  applyConfiguration,
  jsonPatch,
}: MutationSpec): string {
  const patch =
    patchType === "JSONPatch"
      ? jsonPatch
      : patchType === "ApplyConfiguration"
        ? applyConfiguration
        : undefined;
  return patch?.expression ?? "";
}

export const compileConstraints = ({
  resourceRules,
  excludeResourceRules,
  matchPolicy,
  namespaceSelector,
  objectSelector,
}: MatchResources): Constraints => ({
  rules: resourceRules ?? [],
  excluded: excludeResourceRules ?? [],
  matchPolicy,
  namespaceSelector: labelSelectorMatcher(namespaceSelector ?? {}),
  objectSelector: labelSelectorMatcher(objectSelector ?? {}),
});
