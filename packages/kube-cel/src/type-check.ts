/**
 * Type-checks the expressions of a ValidatingAdmissionPolicy against the kinds that it applies to
 * (KEP-3488, "type checking"). Problems aren't errors; they are reported as warnings in the
 * policy's status.
 */
import type { ValidatingAdmissionPolicy } from "@flotilla/api";
import { type CelType, DYN } from "@flotilla/cel";
import { type Compiled, PolicyCompiler } from "./policy.ts";

export interface KnownKind {
  group: string;
  version: string;
  kind: string;
  type: CelType;
}

export interface Kinds {
  /**
   * Returns all kinds with this plural name. It is empty if there are none or their types are
   * unknown.
   */
  byResource(group: string, version: string, resource: string): readonly KnownKind[];
  byKind(group: string, version: string, kind: string): KnownKind | undefined;
}

export interface ExpressionWarning {
  fieldRef: string;
  warning: string;
}

/** At most this many kinds are checked for each rule. */
const MAX_KINDS = 10;

type Spec = NonNullable<ValidatingAdmissionPolicy["spec"]>;

export function typeCheck(
  { spec = {} }: ValidatingAdmissionPolicy,
  kinds: Kinds,
): ExpressionWarning[] {
  // If the kind of the parameters is unknown, they may have any fields.
  const params = spec.paramKind && (paramType(spec.paramKind, kinds) ?? DYN);
  const found = new Map<string, string[]>();
  for (const kind of listMatchedKinds(spec, kinds)) {
    for (const [fieldRef, compiled] of compileAll(
      spec,
      new PolicyCompiler({ object: kind.type, params }, { strict: false }),
    )) {
      if (!("error" in compiled)) continue;
      const issues = compiled.error.replace(/^compilation failed: /, "");
      const warnings = found.get(fieldRef) ?? [];
      warnings.push(`${kind.group}/${kind.version}, Kind=${kind.kind}: ${issues}\n`);
      found.set(fieldRef, warnings);
    }
  }
  return [...found].map(([fieldRef, warnings]) => ({ fieldRef, warning: warnings.join("\n") }));
}

/**
 * Compiles all expressions in the order of the fields. Variables come first, because the other
 * expressions use them.
 */
function* compileAll(
  spec: Spec,
  compiler: PolicyCompiler,
): Generator<[fieldRef: string, compiled: Compiled]> {
  for (const [i, { name, expression }] of (spec.variables ?? []).entries()) {
    yield [`spec.variables[${i}].expression`, compiler.variable(name, expression)];
  }
  for (const [i, { expression }] of (spec.matchConditions ?? []).entries()) {
    yield [`spec.matchConditions[${i}].expression`, compiler.condition(expression)];
  }
  for (const [i, { expression, messageExpression }] of (spec.validations ?? []).entries()) {
    yield [`spec.validations[${i}].expression`, compiler.validation(expression)];
    if (messageExpression) {
      yield [`spec.validations[${i}].messageExpression`, compiler.message(messageExpression)];
    }
  }
  for (const [i, { valueExpression }] of (spec.auditAnnotations ?? []).entries()) {
    yield [`spec.auditAnnotations[${i}].valueExpression`, compiler.annotation(valueExpression)];
  }
}

/**
 * Returns the kinds that the rules name. Rules with a wildcard are skipped, because they could mean
 * any kind.
 */
function listMatchedKinds(spec: Spec, kinds: Kinds): KnownKind[] {
  const found = new Map<string, KnownKind>();
  for (const { apiGroups = [], apiVersions = [], resources = [] } of spec.matchConstraints
    ?.resourceRules ?? []) {
    if ([...apiGroups, ...apiVersions].some((name) => name.includes("*"))) continue;
    const plain = resources.filter((name) => !/[*/]/.test(name)).sort();
    const all = [...apiGroups]
      .sort()
      .flatMap((group) =>
        [...apiVersions]
          .sort()
          .flatMap((version) =>
            plain.flatMap((resource) => kinds.byResource(group, version, resource)),
          ),
      );
    for (const kind of all.slice(0, MAX_KINDS)) found.set(getKindKey(kind), kind);
  }
  return [...found].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, kind]) => kind);
}

const getKindKey = ({ group, version, kind }: KnownKind): string => `${group}\0${version}\0${kind}`;

function paramType(
  { apiVersion = "", kind = "" }: NonNullable<Spec["paramKind"]>,
  kinds: Kinds,
): CelType | undefined {
  const slash = apiVersion.indexOf("/");
  return kinds.byKind(apiVersion.slice(0, Math.max(slash, 0)), apiVersion.slice(slash + 1), kind)
    ?.type;
}
