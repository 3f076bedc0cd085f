import type { LabelSelector, Requirement } from "@flotilla/api";
import { parseRequirements, SelectorSyntaxError } from "@flotilla/api/label-selector-parser.ts";
import { CommandError } from "../errors.ts";

const OPERATORS: Record<string, string> = {
  in: "In",
  notin: "NotIn",
  "!=": "NotIn",
  exists: "Exists",
  "!": "DoesNotExist",
};

/**
 * Parses a selector such as "app=web,tier in (a,b)".
 * @throws CommandError
 */
export function parseSelector(text: string): LabelSelector {
  let requirements: Requirement[];
  try {
    requirements = parseRequirements(text);
  } catch (error) {
    if (!(error instanceof SelectorSyntaxError)) throw error;
    throw new CommandError(
      `couldn't parse the selector string ${JSON.stringify(text)}: ${error.message}`,
      1,
      { cause: error },
    );
  }
  const equal = requirements.filter(({ operator }) => operator === "=" || operator === "==");
  const others = requirements.filter((each) => !equal.includes(each));
  const expressions = others.map(({ key, operator, values }) => {
    const name = OPERATORS[operator];
    if (name === undefined) {
      throw new CommandError(`${JSON.stringify(operator)} is not a valid label selector operator`);
    }
    return { key, operator: name, ...(values.length > 0 ? { values: [...values] } : {}) };
  });
  return {
    ...(equal.length > 0
      ? { matchLabels: Object.fromEntries(equal.map(({ key, values }) => [key, values.join()])) }
      : {}),
    ...(expressions.length > 0 ? { matchExpressions: expressions } : {}),
  };
}
