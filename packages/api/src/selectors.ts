import { isNonEmpty } from "@flotilla/base";
import type { LabelMatcher } from "./definition.ts";
import { parseRequirements, SelectorSyntaxError } from "./label-selector-parser.ts";
import { apiError } from "./status.ts";
import type { LabelSelector } from "./types.ts";

export type SelectorOperator = "in" | "notin" | "=" | "==" | "!=" | "exists" | "!" | "gt" | "lt";

/** One comma-separated part of a label selector. */
export interface Requirement {
  readonly key: string;
  readonly operator: SelectorOperator;
  readonly values: readonly string[];
}

type Labels = Record<string, string> | undefined;

const EQUALITY: readonly SelectorOperator[] = ["=", "==", "in"];

class Matcher implements LabelMatcher {
  private readonly requirements: readonly Requirement[];

  constructor(requirements: readonly Requirement[]) {
    this.requirements = requirements;
  }

  get empty(): boolean {
    return this.requirements.length === 0;
  }

  get exact(): LabelMatcher["exact"] {
    const one = this.requirements.find(
      ({ operator, values }) => EQUALITY.includes(operator) && values.length === 1,
    );
    return one && isNonEmpty(one.values) ? { label: one.key, value: one.values[0] } : undefined;
  }

  matches(labels: Labels): boolean {
    return this.requirements.every((requirement) => matchesRequirement(requirement, labels));
  }

  toString(): string {
    return this.requirements.map(requirementText).join(",");
  }
}

/**
 * Parses a label selector such as `app=web,tier in (a,b),!legacy`.
 * @throws ApiError BadRequest with upstream's message
 */
export function parseLabelSelector(text: string): LabelMatcher {
  try {
    return new Matcher(parseRequirements(text));
  } catch (error) {
    if (error instanceof SelectorSyntaxError) throw apiError("BadRequest", error.message);
    throw error;
  }
}

const OPERATORS = { In: "in", NotIn: "notin", Exists: "exists", DoesNotExist: "!" } as const;

/**
 * Returns a matcher for a LabelSelector object. If the selector is undefined it matches nothing,
 * and if it is empty it matches everything (API conventions).
 */
export function labelSelectorMatcher(selector: LabelSelector | undefined): LabelMatcher {
  if (!selector) return NOTHING;
  const requirements: Requirement[] = [];
  for (const [key, value] of Object.entries(selector.matchLabels ?? {})) {
    requirements.push({ key, operator: "=", values: [value] });
  }
  for (const expression of selector.matchExpressions ?? []) {
    const operator = OPERATORS[expression.operator as keyof typeof OPERATORS];
    // validation rejects this operator, so it must not match anything by accident
    if (operator === undefined) return NOTHING;
    requirements.push({ key: expression.key, operator, values: expression.values ?? [] });
  }
  requirements.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
  return new Matcher(requirements);
}

/**
 * Returns whether all labels in a plain map (Service.spec.selector, nodeSelector) are equal. An
 * empty map matches everything.
 */
export function matchesLabels(selector: Record<string, string>, labels: Labels): boolean {
  for (const key in selector) if (labels?.[key] !== selector[key]) return false;
  return true;
}

export function matchesLabelSelector(selector: LabelSelector | undefined, labels: Labels): boolean {
  return labelSelectorMatcher(selector).matches(labels);
}

/**
 * Formats a LabelSelector object as kubectl does: "app=web,tier in (a,b)", or "<none>" if it is
 * empty.
 */
export function formatLabelSelector(selector: LabelSelector | undefined): string {
  const text = selector ? labelSelectorMatcher(selector).toString() : "";
  return text === "" ? "<none>" : text;
}

const NOTHING: LabelMatcher = {
  empty: false,
  exact: undefined,
  matches: () => false,
  toString: () => "",
};

export function matchesRequirement(
  { key, operator, values }: Requirement,
  labels: Labels,
): boolean {
  const value = labels !== undefined && Object.hasOwn(labels, key) ? labels[key] : undefined;
  switch (operator) {
    case "exists":
      return value !== undefined;
    case "!":
      return value === undefined;
    case "in":
    case "=":
    case "==":
      return value !== undefined && includes(values, value);
    case "notin":
    case "!=":
      return value === undefined || !includes(values, value);
    case "gt":
    case "lt":
      return (
        value !== undefined &&
        INTEGER.test(value) &&
        isNonEmpty(values) &&
        compareIntegers(value, values[0], operator)
      );
  }
}

/** Up to this many values, searching the list is faster than a set. */
const FEW_VALUES = 32;
const valueSets = new WeakMap<readonly string[], ReadonlySet<string>>();

function includes(values: readonly string[], value: string): boolean {
  if (values.length <= FEW_VALUES) return values.includes(value);
  let set = valueSets.get(values);
  if (!set) {
    set = new Set(values);
    valueSets.set(values, set);
  }
  return set.has(value);
}

const INTEGER = /^[+-]?[0-9]+$/;

function compareIntegers(left: string, right: string, operator: "gt" | "lt"): boolean {
  const a = BigInt(left.replace("+", ""));
  const b = BigInt(right.replace("+", ""));
  return operator === "gt" ? a > b : a < b;
}

function requirementText({ key, operator, values }: Requirement): string {
  switch (operator) {
    case "exists":
      return key;
    case "!":
      return `!${key}`;
    case "in":
    case "notin":
      return `${key} ${operator} (${[...values].sort().join(",")})`;
    case "gt":
      return `${key}>${values[0]}`;
    case "lt":
      return `${key}<${values[0]}`;
    default:
      return `${key}${operator}${values[0]}`;
  }
}
