/** Evaluates x-kubernetes-validations: CEL rules that are attached to parts of a schema (KEP-2876). */
import {
  type FieldErrors,
  isObject,
  jsonEqual,
  type KubeObject,
  oldItem,
  type Rule,
  type RuleCheck,
  ruleFieldPath,
  type Structural,
} from "@flotilla/api";
import {
  type Budget,
  type CelType,
  CompileError,
  CostError,
  compileWithCost,
  fromJson,
  Optional,
  optionalOf,
  type Program,
  typeText,
} from "@flotilla/cel";
import { typeOf } from "@flotilla/kube-cel";

/** Limit on the cost of all rules that run for one object. */
const OBJECT_COST_MAX = 10_000_000;

interface CompiledRule {
  rule: Rule;
  program: Program;
  message: Program | undefined;
  /** The rule's fieldPath, in the form that error messages use. */
  place: string;
  /** Whether the rule uses oldSelf. Such a rule runs only on updates, unless oldSelf is optional. */
  comparesOld: boolean;
}

/** A rule that doesn't compile. Only the defaults of a new definition meet one, since the definition is refused then. */
interface BrokenRule {
  error: unknown;
  comparesOld: false;
}

/** A part of the schema that has rules, or contains parts that have rules. */
interface Place {
  schema: Structural;
  rules: (CompiledRule | BrokenRule)[];
  members: Map<string, Place>;
  additional: Place | undefined;
  items: Place | undefined;
  /** Whether a rule uses oldSelf, here or in one of the parts. */
  comparesOld: boolean;
}

/** Returns undefined if there are no rules. Rules that don't compile are skipped, since a definition with such rules was refused. */
export function compileRules(schema: Structural): RuleCheck | undefined {
  const root = placeOf(schema, true);
  if (!root) return undefined;
  return (obj: KubeObject, old: KubeObject | undefined, errors: FieldErrors) => {
    const run = new Run(errors, "object");
    run.place(root, obj, old, "");
  };
}

/**
 * Checks a schema's default value against the rules of the schema: as an update that keeps the value, and as a new value. Errors name
 * `path`, the place of the default.
 */
export function checkDefault(schema: Structural, path: string, errors: FieldErrors): void {
  const place = placeOf(schema, schema.embedded);
  if (!place) return;
  const { defaultValue } = schema;
  const known = errors.list.length;
  new Run(errors, "default").place(place, defaultValue, defaultValue, path);
  if (errors.list.length === known) new Run(errors, "default").place(place, defaultValue, undefined, path);
}

function placeOf(schema: Structural, resource: boolean): Place | undefined {
  const rules = schema.rules.flatMap((rule): Place["rules"] => {
    try {
      return rule.rule?.trim() ? [compileRule(schema, rule, resource)] : [];
    } catch (error) {
      return [{ error, comparesOld: false }];
    }
  });
  const members = new Map(
    [...schema.properties].flatMap(([name, property]) => {
      const place = placeOf(property, false);
      return place ? [[name, place] as const] : [];
    }),
  );
  const additional = typeof schema.additional === "object" ? placeOf(schema.additional, false) : undefined;
  const items = schema.items && placeOf(schema.items, false);
  if (rules.length === 0 && members.size === 0 && !additional && !items) return undefined;
  const comparesOld = rules.some((rule) => rule.comparesOld) || [...members.values(), additional, items].some((part) => part?.comparesOld);
  return { schema, rules, members, additional, items, comparesOld };
}

/** A compiled expression with its estimated highest cost. */
export interface Costed {
  program: Program;
  cost: number;
}

/**
 * @param allowsDyn whether the rule's type may be known only at run time. New definitions can't have such rules, but stored ones may
 * @throws CompileError; Error if the rule doesn't return a bool
 */
export function compileCheck(schema: Structural, rule: Rule, resource: boolean, allowsDyn = false): Costed {
  const found = compileWithCost(rule.rule, { variables: variablesOf(schema, rule, resource) }, "self");
  if (!yields(found.program, "bool") && !(allowsDyn && yields(found.program, "dyn")))
    throw new Error("cel expression must evaluate to a bool");
  return found;
}

/** @throws CompileError; Error if the expression doesn't return a string */
export function compileMessage(schema: Structural, rule: Rule, resource: boolean): Costed | undefined {
  if (!rule.messageExpression) return undefined;
  const found = compileWithCost(rule.messageExpression, { variables: variablesOf(schema, rule, resource) }, "self");
  if (!yields(found.program, "string")) throw new Error("messageExpression must evaluate to a string");
  return found;
}

function variablesOf(schema: Structural, { optionalOldSelf }: Rule, resource: boolean): Record<string, CelType> {
  const self = typeOf(schema, resource || schema.embedded);
  if (!self) throw new Error("rule is on a schema without a type");
  return { self, oldSelf: optionalOldSelf ? optionalOf(self) : self };
}

const yields = ({ type }: Program, wanted: string): boolean => typeText(type) === wanted;

export const speaksOfOld = ({ variables }: Program): boolean => variables.has("oldSelf");

function compileRule(schema: Structural, rule: Rule, resource: boolean): CompiledRule {
  const { program } = compileCheck(schema, rule, resource, true);
  const message = messageProgram(schema, rule, resource);
  const place = rule.fieldPath ? (ruleFieldPath(schema, rule.fieldPath) ?? rule.fieldPath) : "";
  // Upstream puts a dot before the path even if it starts with the key of a map.
  return { rule, program, message, place: place.replace(/^\[/, ".["), comparesOld: speaksOfOld(program) };
}

/** Returns undefined also if the expression doesn't compile. The rule's static message is used then. */
function messageProgram(schema: Structural, rule: Rule, resource: boolean): Program | undefined {
  try {
    return compileMessage(schema, rule, resource)?.program;
  } catch {
    return undefined;
  }
}

/** Says why an expression was refused. @param what names the expression, if it isn't the rule itself */
export const compileProblem = (error: unknown, what = ""): string =>
  error instanceof CompileError ? `${what}compilation failed: ${error.message}` : (error as Error).message;

class Run {
  private readonly errors: FieldErrors;
  private readonly subject: "object" | "default";
  private readonly budget: Budget = { left: OBJECT_COST_MAX };
  private over = false;

  constructor(errors: FieldErrors, subject: "object" | "default") {
    this.errors = errors;
    this.subject = subject;
  }

  /** @param within whether the value is part of one that hasn't changed */
  place(place: Place, value: unknown, old: unknown, path: string, within = false): void {
    if (this.over || value === undefined || value === null) return;
    // A value that hasn't changed was accepted before, so only rules that compare it with the old one run again (KEP-4008, ratcheting).
    const isSame = within || (this.subject === "object" && old !== undefined && jsonEqual(value, old));
    if (isSame && !place.comparesOld) return;
    // An old value of null counts as none.
    for (const rule of place.rules)
      if (!this.over && (!isSame || rule.comparesOld)) this.rule(place.schema, rule, value, old ?? undefined, path);
    if (Array.isArray(value)) {
      if (!place.items) return;
      for (const [index, item] of value.entries())
        this.place(place.items, item, oldItem(place.schema.source, item, old), `${path}[${index}]`, isSame);
    } else if (isObject(value)) {
      const before = isObject(old) ? old : {};
      for (const [name, inner] of Object.entries(value)) {
        const member = place.members.get(name) ?? (place.schema.properties.has(name) ? undefined : place.additional);
        const at = place.additional && !place.members.has(name) ? `${path}[${name}]` : path === "" ? name : `${path}.${name}`;
        if (member) this.place(member, inner, Object.hasOwn(before, name) ? before[name] : undefined, at, isSame);
      }
    }
  }

  private rule(schema: Structural, compiled: CompiledRule | BrokenRule, self: unknown, old: unknown, path: string): void {
    const fail = (detail: string) => this.errors.invalid(fieldAt(path), schema.type, detail);
    if ("error" in compiled) return this.subject === "default" ? fail(`rule compile error: ${compileProblem(compiled.error)}`) : undefined;
    const { rule, program, message, place, comparesOld } = compiled;
    if (comparesOld && !rule.optionalOldSelf && old === undefined) return;
    const oldSelf = rule.optionalOldSelf ? optional(old, schema) : old;
    const shown = rule.message?.trim() || rule.rule.trim();
    try {
      if (program.evaluate({ self, oldSelf }, { budget: this.budget }) === true) return;
      this.refuse(rule, self, fieldAt(path + place), this.message(message, rule, { self, oldSelf }));
    } catch (error) {
      if (!(error instanceof CostError)) return fail(runProblem((error as Error).message, shown));
      this.over = true;
      fail(
        this.budget.left <= 0
          ? "validation failed due to running out of cost budget, no further validation rules will be run"
          : `call cost exceeds limit for rule: ${shown}, no further validation rules will be run`,
      );
    }
  }

  private message(program: Program | undefined, rule: Rule, bindings: Record<string, unknown>): string {
    if (program) {
      try {
        const text = String(program.evaluate(bindings, { budget: this.budget })).trim();
        if (text !== "" && !text.includes("\n") && text.length <= 5 * 1024) return text;
      } catch {
        // If the message expression fails, the static message is used.
      }
    }
    return rule.message?.trim() || `failed rule: ${rule.rule.trim()}`;
  }

  /** Adds the error about a value that a rule refuses. Objects and lists would make the message too long. */
  private refuse({ reason }: Rule, value: unknown, field: string, detail: string): void {
    const isLong = typeof value === "object";
    switch (reason) {
      case "FieldValueForbidden":
        return this.errors.forbidden(field, detail);
      case "FieldValueRequired":
        return this.errors.required(field, detail);
      case "FieldValueDuplicate":
        return isLong ? this.errors.duplicateWhole(field) : this.errors.duplicate(field, value);
      default:
        return isLong ? this.errors.invalidWhole(field, detail) : this.errors.invalid(field, value, detail);
    }
  }
}

const runProblem = (message: string, rule: string): string =>
  message.startsWith("no such overload")
    ? `'${message}': call arguments did not match a supported operator, function or macro signature for rule: ${rule}`
    : `${message} evaluating rule: ${rule}`;

const fieldAt = (path: string): string => path.replace(/^\./, "") || "<nil>";

function optional(old: unknown, schema: Structural): Optional {
  return old === undefined ? Optional.none : new Optional(fromJson(old, typeOf(schema)));
}
