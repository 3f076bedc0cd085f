/**
 * Checks of a CustomResourceDefinition that need CEL: rules must compile, hold for the defaults,
 * and not cost too much.
 */
import {
  buildStructural,
  type CustomResourceDefinition,
  type FieldError,
  FieldErrors,
  isStructural,
  type JsonSchema,
  jsonEqual,
  MAX_MESSAGES,
  type ResourceDefinition,
  type Rule,
  type Structural,
  schemaPaths,
  type ValidationContext,
} from "@flotilla/api";
import type { Budget } from "@flotilla/cel";
import { occurrencesMax, toCelType } from "@flotilla/kube-cel";
import { excess, MAX_EXPRESSION_COST, SchemaCost } from "./rule-costs.ts";
import {
  type Costed,
  checkDefault,
  compileCheck,
  compileMessage,
  compileProblem,
  newBudget,
  usesOldSelf,
} from "./rules.ts";

/**
 * Adds these checks to the definition of CustomResourceDefinition. Returns all other definitions
 * unchanged.
 */
export function withRuleChecks(definition: ResourceDefinition): ResourceDefinition {
  if (
    definition.group !== "apiextensions.k8s.io" ||
    definition.resource !== "customresourcedefinitions"
  ) {
    return definition;
  }

  const { strategy } = definition;
  return {
    ...definition,
    strategy: {
      ...strategy,
      validateCreate(crd: CustomResourceDefinition, errors: FieldErrors) {
        strategy.validateCreate?.(crd, errors);
        checkCrd(crd, undefined, errors);
      },
      validateUpdate(
        crd: CustomResourceDefinition,
        old: CustomResourceDefinition,
        errors: FieldErrors,
        context: ValidationContext,
      ) {
        strategy.validateUpdate?.(crd, old, errors, context);
        checkCrd(crd, old, errors);
      },
    },
  };
}

function checkCrd(
  crd: CustomResourceDefinition,
  old: CustomResourceDefinition | undefined,
  errors: FieldErrors,
): void {
  const invalidFields = errors.list.slice(0, MAX_MESSAGES).map(({ field }) => field);

  const before = old ? schemaPaths(old).map(({ schema }) => schema) : [];
  const found = new FieldErrors();
  const budget = newBudget();

  for (const { path, schema } of schemaPaths(crd)) {
    if (!isStructural(schema)) continue;
    const structural = buildStructural(schema);

    const known = found.list.length;
    checkDefaults({ ...structural, embedded: true }, path, found, budget);
    // As in upstream, the rules themselves are only checked if all defaults pass them.
    if (found.list.length > known) {
      // Upstream checks the defaults before the keywords, except for nullable at the root.
      const at = errors.list.findIndex(
        ({ field }) => field.startsWith(`${path}.`) && field !== `${path}.nullable`,
      );
      if (at >= 0) errors.append([...found.list.splice(known), ...errors.list.splice(at)]);
      continue;
    }

    const check = new RuleChecks(found, invalidFields);
    // A schema that was accepted before stays allowed, even if its cost is estimated higher today.
    const unchanged = before.some((one) => jsonEqual(one, schema));
    check.schema(structural, path, {
      root: true,
      occurrences: 1,
      uncorrelated: undefined,
      unchanged,
    });
    check.cost.report(path, found);
  }

  // Errors beyond the limit of a response don't need sorting.
  if (errors.list.length + found.list.length > MAX_MESSAGES) return errors.append(found.list);
  for (const error of found.list) {
    errors.list.splice(
      errors.list.findLastIndex((other) => rank(other) <= rank(error)) + 1,
      0,
      error,
    );
  }
}

/**
 * Checks the defaults in a schema and its subschemas. Defaults inside of additionalProperties have
 * no effect, so they aren't checked.
 */
function checkDefaults(
  schema: Structural,
  path: string,
  errors: FieldErrors,
  budget: Budget,
): void {
  const { defaultValue, items, properties, hasDefaults } = schema;
  if (!hasDefaults) return;
  if (defaultValue !== undefined) checkDefault(schema, `${path}.default`, errors, budget);
  if (items) checkDefaults(items, `${path}.items`, errors, budget);
  for (const [name, property] of properties) {
    checkDefaults(property, `${path}.properties[${name}]`, errors, budget);
  }
}

/**
 * The fields of a CRD in upstream's validation order. Upstream compiles rules inline, whereas we
 * compile them last.
 */
const ORDER = [
  "metadata",
  "spec.group",
  "spec.scope",
  "spec.versions[",
  "spec.versions",
  "spec.version",
  "spec.names",
  "spec.validation",
];

function rank({ field, message }: FieldError): number {
  if (message.endsWith("field is immutable") || field.includes("api-approved.kubernetes.io")) {
    return ORDER.length;
  }
  // Missing schemas are reported before the per-version checks.
  if (field.endsWith(".schema.openAPIV3Schema") && message === "Required value") {
    return ORDER.indexOf("spec.scope");
  }
  // So are defaults.
  if (field === "spec.preserveUnknownFields" && message.includes("defaults")) {
    return ORDER.indexOf("spec.scope");
  }
  const part = ORDER.findIndex((start) => field.startsWith(start));
  const [, index = "0", member = ""] = /^spec\.versions\[(\d+)\]\.(\w+)/.exec(field) ?? [];
  const isAfterSchema = ["subresources", "additionalPrinterColumns", "selectableFields"].includes(
    member,
  );
  return part < 0 ? ORDER.length : part + (Number(index) + (isAfterSchema ? 0.5 : 0)) / 1e9;
}

interface SchemaContext {
  root: boolean;
  unchanged: boolean;
  /**
   * How many values of this schema one object may have. It is undefined if a list or map above has
   * no bound.
   */
  occurrences: number | undefined;
  /**
   * Path of the nearest list above whose items can't be matched with their old versions on an
   * update.
   */
  uncorrelated: string | undefined;
}

const WITHOUT_TYPE =
  "internal error: failed to construct type information for x-kubernetes-validations rules: unable to convert structural schema to CEL declarations";

class RuleChecks {
  readonly cost = new SchemaCost();
  private readonly errors: FieldErrors;
  private readonly invalidFields: readonly string[];

  /**
   * Creates a checker that adds its findings to `errors`.
   * @param invalidFields fields with errors. A schema with such a field must change anyway, so
   *   errors about its rules wouldn't help.
   */
  constructor(errors: FieldErrors, invalidFields: readonly string[]) {
    this.errors = errors;
    this.invalidFields = invalidFields;
  }

  schema(schema: Structural, path: string, schemaContext: SchemaContext): void {
    const { properties, additional, items, listType, mapType, rules } = schema;
    const inside: SchemaContext = {
      ...schemaContext,
      root: false,
      occurrences: multiplied(schemaContext.occurrences, elementsMax(schema)),
    };
    const atomic: SchemaContext = { ...inside, uncorrelated: inside.uncorrelated ?? path };
    // The members of an object are matched with their old versions by their names, even if it is
    // atomic. Other map types are errors.
    const members = [undefined, "granular", "atomic"].includes(mapType) ? inside : atomic;
    for (const [name, property] of properties) {
      this.schema(property, `${path}.properties[${name}]`, members);
    }
    if (typeof additional === "object") {
      this.schema(additional, `${path}.additionalProperties`, inside);
    }
    // Only items of lists with listType "map" can be matched with their old versions. A list
    // without a type is atomic.
    if (items) this.schema(items, `${path}.items`, listType === "map" ? inside : atomic);
    if (rules.length === 0 || this.invalidFields.some((field) => isWithin(field, path))) return;
    if (!toCelType(schema, schemaContext.root || schema.embedded)) {
      return this.errors.internal(`${path}.x-kubernetes-validations`, WITHOUT_TYPE);
    }
    for (const [index, rule] of rules.entries()) {
      this.rule(schema, rule, `${path}.x-kubernetes-validations[${index}]`, schemaContext);
    }
  }

  private rule(
    schema: Structural,
    rule: Rule,
    at: string,
    { root, occurrences, uncorrelated, unchanged }: SchemaContext,
  ): void {
    const errors = this.errors;
    if (errors.isFull) return; // the definition is rejected already

    const found = this.compiled(rule, `${at}.rule`, "", () => compileCheck(schema, rule, root));
    if (found) {
      const cost = found.cost * (occurrences ?? occurrencesMax(schema));
      this.charge(`${at}.rule`, "estimated rule cost", cost, unchanged);
    }

    // As in upstream, a rule's message expression is only checked if the rule itself is valid.
    const message =
      found &&
      this.compiled(rule, `${at}.messageExpression`, "messageExpression ", () =>
        compileMessage(schema, rule, root),
      );
    if (message) {
      this.charge(
        `${at}.messageExpression`,
        "estimated messageExpression cost",
        message.cost,
        unchanged,
      );
    }

    if (!found || !usesOldSelf(found.program)) {
      if (rule.optionalOldSelf !== undefined) {
        errors.invalid(
          `${at}.optionalOldSelf`,
          rule.optionalOldSelf,
          "may not be set if oldSelf is not used in rule",
        );
      }
    } else if (uncorrelated !== undefined) {
      errors.invalid(
        `${at}.rule`,
        rule.rule,
        `oldSelf cannot be used on the uncorrelatable portion of the schema within ${uncorrelated}`,
      );
    }
  }

  private compiled(
    rule: Rule,
    at: string,
    what: string,
    compile: () => Costed | undefined,
  ): Costed | undefined {
    try {
      return compile();
    } catch (error) {
      this.errors.invalid(at, ruleForError(rule), compileProblem(error, what));
      return undefined;
    }
  }

  private charge(field: string, what: string, cost: number, unchanged: boolean): void {
    if (cost > MAX_EXPRESSION_COST && !unchanged) {
      this.errors.forbidden(field, excess(what, cost, MAX_EXPRESSION_COST));
    }
    this.cost.add(field, cost);
  }
}

const isWithin = (field: string, path: string): boolean =>
  field === path || field.startsWith(`${path}.`);

/**
 * Returns how many values of its inner schema one value may hold, or undefined if there is no
 * bound.
 */
function elementsMax({ type, additional, source }: Structural): number | undefined {
  const bound =
    type === "array"
      ? "maxItems"
      : type === "object" && additional !== undefined
        ? "maxProperties"
        : undefined;
  return bound === undefined ? 1 : bounded(source, bound);
}

const bounded = (source: JsonSchema, bound: string): number | undefined =>
  source[bound] === undefined ? undefined : Math.max(Number(source[bound]), 0);

const multiplied = (a: number | undefined, b: number | undefined): number | undefined =>
  a === undefined || b === undefined ? undefined : a * b;

/** Returns the rule in the form in which upstream prints it in errors. */
const ruleForError = ({
  rule,
  message = "",
  messageExpression = "",
  reason = null,
  fieldPath = "",
  optionalOldSelf = null,
}: Partial<Record<keyof Rule, unknown>>) => ({
  Rule: rule,
  Message: message,
  MessageExpression: messageExpression,
  Reason: reason,
  FieldPath: fieldPath,
  OptionalOldSelf: optionalOldSelf,
});
