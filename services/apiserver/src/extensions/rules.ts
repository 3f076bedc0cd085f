/** Evaluates x-kubernetes-validations: CEL rules attached to schema nodes (KEP-2876). */
import {
  FieldErrors,
  getOwn,
  isObject,
  isUnchanged,
  oldItems,
  type Rule,
  type RuleCheck,
  ruleFieldPath,
  type Structural,
} from "@flotilla/api";
import { spendTime } from "@flotilla/api/custom/time-slice.ts";
import {
  type Budget,
  type CelType,
  CompileError,
  CostError,
  compileWithCost,
  createOptionalType,
  fromJson,
  Optional,
  type Program,
  typeText,
} from "@flotilla/cel";
import { toCelType } from "@flotilla/kube-cel";

/** Limit on the cost of all rules that run for one object. */
const MAX_OBJECT_COST = 10_000_000;
/** The overhead of a rule, apart from its expression. */
const RULE_MICROSECONDS = 1;

export const newBudget = (): Budget => ({ left: MAX_OBJECT_COST });

interface CompiledRule {
  rule: Rule;
  program: Program;
  message: Program | undefined;
  /** The rule's fieldPath, in the form that error messages use. */
  fieldPath: string;
  /**
   * Whether the rule uses oldSelf. Such a rule runs only on updates, unless oldSelf is optional.
   */
  comparesOld: boolean;
}

/**
 * A rule that doesn't compile. New definitions with one are rejected. If a stored definition has
 * one, it fails each validation with "rule compile error", as in upstream.
 */
interface BrokenRule {
  error: unknown;
}

/** A schema node that has rules, or descendants with rules. */
interface RuleNode {
  schema: Structural;
  rules: (CompiledRule | BrokenRule)[];
  members: Map<string, RuleNode>;
  additional: RuleNode | undefined;
  items: RuleNode | undefined;
}

/**
 * Compiles a schema's validation rules. Returns undefined if there are no rules. A rule that
 * doesn't compile rejects every value, so that none gets past it unchecked.
 */
export function compileRules(schema: Structural): RuleCheck | undefined {
  const root = compileRuleNode(schema, { resource: true });
  if (!root) return undefined;
  return (obj, old, errors, warn) => {
    const run = new Run(errors, "object", newBudget());
    run.visitNode(root, obj, old, "");
    for (const { field, message } of run.tolerated.list) warn?.(`${field}: ${message}`);
  };
}

/**
 * Checks a schema's default value against its rules, both as a no-op update and as a new value.
 * Errors are reported at `path`.
 * @param budget is shared by all defaults of a CRD, as in upstream. The default that exhausts it
 *   gets an error
 */
export function checkDefault(
  schema: Structural,
  path: string,
  errors: FieldErrors,
  budget: Budget = newBudget(),
): void {
  if (budget.left < 0) return;
  const node = compileRuleNode(schema, { resource: schema.embedded });
  if (!node) return;
  const { defaultValue } = schema;
  const known = errors.list.length;
  new Run(errors, "default", budget).visitNode(node, defaultValue, defaultValue, path);
  if (errors.list.length === known) {
    new Run(errors, "default", budget).visitNode(node, defaultValue, undefined, path);
  }
}

/**
 * Compiling all rules of a schema may take several time slices. With this, each write continues
 * where the previous one was interrupted.
 */
const compiledRules = new WeakMap<Structural, RuleNode["rules"]>();

function compileOwnRules(schema: Structural, resource: boolean): RuleNode["rules"] {
  const sources = schema.rules.filter(({ rule }) => rule?.trim());
  const rules = compiledRules.get(schema) ?? [];
  if (sources.length > 0) compiledRules.set(schema, rules);

  for (const source of sources.slice(rules.length)) {
    let rule: CompiledRule | BrokenRule;
    try {
      rule = compileRule(schema, source, resource);
    } catch (error) {
      rule = { error };
    }
    // This throws if the compilation was interrupted, whose result must not be kept.
    spendTime(RULE_MICROSECONDS);
    rules.push(rule);
  }
  return rules;
}

function compileRuleNode(
  schema: Structural,
  { resource }: { resource: boolean },
): RuleNode | undefined {
  const rules = compileOwnRules(schema, resource);
  const members = new Map(
    [...schema.properties]
      .map(([name, property]) => {
        const node = compileRuleNode(property, { resource: false });
        return node ? ([name, node] as const) : undefined;
      })
      .filter((member) => member !== undefined),
  );
  const additional =
    typeof schema.additional === "object"
      ? compileRuleNode(schema.additional, { resource: false })
      : undefined;
  const items = schema.items && compileRuleNode(schema.items, { resource: false });
  if (rules.length === 0 && members.size === 0 && !additional && !items) return undefined;
  return { schema, rules, members, additional, items };
}

/** A compiled expression with its estimated highest cost. */
export interface Costed {
  program: Program;
  cost: number;
}

/**
 * Compiles a rule's expression.
 * @param allowsDyn whether the rule's type may be known only at run time. New definitions can't
 *   have such rules, but stored ones may
 * @throws CompileError; Error if the rule doesn't return a bool, or has a constant that can't be
 *   converted
 */
export function compileCheck(
  schema: Structural,
  rule: Rule,
  resource: boolean,
  { allowsDyn = false } = {},
): Costed {
  const found = compileWithCost(
    rule.rule,
    { variables: declareVariables(schema, rule, resource) },
    "self",
  );
  if (!returnsType(found.program, "bool") && !(allowsDyn && returnsType(found.program, "dyn"))) {
    throw new Error("cel expression must evaluate to a bool");
  }
  checkConstants(found.program, "program");
  return found;
}

/**
 * Compiles a rule's messageExpression, if it has one.
 * @throws CompileError; Error if the expression doesn't return a string, or has a constant that
 *   can't be converted
 */
export function compileMessage(
  schema: Structural,
  rule: Rule,
  resource: boolean,
): Costed | undefined {
  if (!rule.messageExpression) return undefined;
  const found = compileWithCost(
    rule.messageExpression,
    { variables: declareVariables(schema, rule, resource) },
    "self",
  );
  if (!returnsType(found.program, "string")) {
    throw new Error("messageExpression must evaluate to a string");
  }
  checkConstants(found.program, "messageExpression");
  return found;
}

function checkConstants({ constantProblem }: Program, what: string): void {
  if (constantProblem !== undefined) {
    throw new Error(`${what} instantiation failed: ${constantProblem}`);
  }
}

function declareVariables(
  schema: Structural,
  { optionalOldSelf }: Rule,
  resource: boolean,
): Record<string, CelType> {
  const self = toCelType(schema, resource || schema.embedded);
  if (!self) throw new Error("rule is on a schema without a type");
  return { self, oldSelf: optionalOldSelf ? createOptionalType(self) : self };
}

const returnsType = ({ type }: Program, expected: string): boolean => typeText(type) === expected;

export const usesOldSelf = ({ variables }: Program): boolean => variables.has("oldSelf");

function compileRule(schema: Structural, rule: Rule, resource: boolean): CompiledRule {
  const { program } = compileCheck(schema, rule, resource, { allowsDyn: true });
  const message = messageProgram(schema, rule, resource);
  const fieldPath = rule.fieldPath ? (ruleFieldPath(schema, rule.fieldPath) ?? rule.fieldPath) : "";
  // Upstream puts a dot before the path even if it starts with the key of a map.
  return {
    rule,
    program,
    message,
    fieldPath: fieldPath.replace(/^\[/, ".["),
    comparesOld: usesOldSelf(program),
  };
}

/**
 * Returns a rule's compiled messageExpression, or undefined if it has none that compiles. The
 * rule's static message is used then.
 */
function messageProgram(schema: Structural, rule: Rule, resource: boolean): Program | undefined {
  try {
    return compileMessage(schema, rule, resource)?.program;
  } catch {
    // Validation of the CustomResourceDefinition reports every kind of compile error.
    return undefined;
  }
}

/**
 * Describes why an expression was rejected.
 * @param what names the expression, if it isn't the rule itself
 */
export const compileProblem = (error: unknown, what = ""): string =>
  error instanceof CompileError
    ? `${what}compilation failed: ${error.message}`
    : (error as Error).message;

const OUT_OF_BUDGET =
  "failed due to running out of cost budget, no further validation rules will be run";
const CALL_TOO_COSTLY =
  "no further validation rules will be run due to call cost exceeds limit for";

/** A value of an object, with its version before an update. */
interface Visit {
  self: unknown;
  old: unknown;
  path: string;
  /** Returns whether the update leaves the value as it was. */
  isSame(): boolean;
}

class Run {
  /**
   * The errors about values that haven't changed. They don't reject an update (KEP-4008,
   * ratcheting).
   */
  readonly tolerated = new FieldErrors();
  private readonly errors: FieldErrors;
  private readonly subject: "object" | "default";
  private readonly budget: Budget;
  private budgetExceeded = false;

  constructor(errors: FieldErrors, subject: "object" | "default", budget: Budget) {
    this.budget = budget;
    this.errors = errors;
    this.subject = subject;
  }

  /**
   * Evaluates the rules of a value and its children.
   * @param isOuterSame applies to values that have no old version, such as the items of an atomic
   *   list
   */
  visitNode(
    node: RuleNode,
    self: unknown,
    old: unknown,
    path: string,
    isOuterSame = () => false,
  ): void {
    if (this.budgetExceeded || self === undefined || self === null) return;

    const { source } = node.schema;
    // Values are only compared if a rule fails, and then only once.
    let same: boolean | undefined;
    const canRatchet = this.subject === "object" && path !== "apiVersion" && path !== "kind";
    const isSame =
      old === undefined
        ? isOuterSame
        : () => (same ??= canRatchet && isUnchanged(source, self, old));

    // An old value of null counts as none.
    for (const rule of node.rules) {
      if (!this.budgetExceeded) {
        this.rule(node.schema, rule, { self, old: old ?? undefined, path, isSame });
      }
    }

    if (Array.isArray(self)) {
      if (!node.items) return;
      const oldItem = oldItems(source, old);
      for (const [index, item] of self.entries()) {
        this.visitNode(node.items, item, oldItem(item), `${path}[${index}]`, isSame);
      }
    } else if (isObject(self)) {
      for (const [name, inner] of Object.entries(self)) {
        const member =
          node.members.get(name) ??
          (node.schema.properties.has(name) ? undefined : node.additional);
        const at =
          node.additional && !node.members.has(name)
            ? `${path}[${name}]`
            : path === ""
              ? name
              : `${path}.${name}`;
        if (member) this.visitNode(member, inner, getOwn(old, name), at, isSame);
      }
    }
  }

  private rule(schema: Structural, compiled: CompiledRule | BrokenRule, visit: Visit): void {
    spendTime(RULE_MICROSECONDS);
    const { self, old, path } = visit;
    const fail = (detail: string) => this.errors.invalid(fieldAt(path), schema.type, detail);
    if ("error" in compiled) return fail(`rule compile error: ${compileProblem(compiled.error)}`);
    const { rule, program, comparesOld } = compiled;
    if (comparesOld && !rule.optionalOldSelf && old === undefined) return;
    const bindings = { self, oldSelf: rule.optionalOldSelf ? optional(old, schema) : old };
    try {
      if (program.evaluate(bindings, { budget: this.budget }) === true) return;
    } catch (error) {
      const ruleText = rule.message?.trim() || rule.rule.trim();
      if (!(error instanceof CostError)) {
        return fail(evaluationError((error as Error).message, ruleText));
      }
      this.budgetExceeded = true;
      return fail(
        this.budget.left <= 0
          ? `validation ${OUT_OF_BUDGET}`
          : `'${error.message}': ${CALL_TOO_COSTLY} rule: ${ruleText}`,
      );
    }
    this.report(schema, compiled, visit, bindings);
  }

  /** Adds the error about a rule that is false. */
  private report(
    schema: Structural,
    compiled: CompiledRule,
    visit: Visit,
    bindings: Record<string, unknown>,
  ): void {
    const { rule, message, fieldPath, comparesOld } = compiled;
    const errors = !comparesOld && visit.isSame() ? this.tolerated : this.errors;
    const field = fieldAt(visit.path + fieldPath);

    let text = "";
    try {
      text = String(message?.evaluate(bindings, { budget: this.budget }) ?? "").trim();
    } catch (error) {
      // After other errors of the message expression, the static message is used.
      if (error instanceof CostError) {
        this.budgetExceeded = true;
        const tooCostly = `${CALL_TOO_COSTLY} messageExpression: ${JSON.stringify(rule.messageExpression)}`;
        // This error is never tolerated, because the remaining rules don't run.
        return this.errors.invalid(
          field,
          schema.type,
          this.budget.left <= 0 ? `messageExpression evaluation ${OUT_OF_BUDGET}` : tooCostly,
        );
      }
    }

    const isUsable = text !== "" && !text.includes("\n") && text.length <= 5 * 1024;
    reject(
      rule,
      visit.self,
      field,
      isUsable ? text : rule.message?.trim() || `failed rule: ${rule.rule.trim()}`,
      errors,
    );
  }
}

/**
 * Adds the error about a value that a rule rejects. Objects and lists would make the message too
 * long.
 */
function reject(
  { reason }: Rule,
  value: unknown,
  field: string,
  detail: string,
  errors: FieldErrors,
): void {
  const isLong = typeof value === "object";
  switch (reason) {
    case "FieldValueForbidden":
      return errors.forbidden(field, detail);
    case "FieldValueRequired":
      return errors.required(field, detail);
    case "FieldValueDuplicate":
      return isLong ? errors.duplicateOmitValue(field) : errors.duplicate(field, value);
    default:
      return isLong ? errors.invalidOmitValue(field, detail) : errors.invalid(field, value, detail);
  }
}

const evaluationError = (message: string, rule: string): string =>
  message.startsWith("no such overload")
    ? `'${message}': call arguments did not match a supported operator, function or macro signature for rule: ${rule}`
    : `${message} evaluating rule: ${rule}`;

const fieldAt = (path: string): string => path.replace(/^\./, "") || "<nil>";

function optional(old: unknown, schema: Structural): Optional {
  return old === undefined ? Optional.none : new Optional(fromJson(old, toCelType(schema)));
}
