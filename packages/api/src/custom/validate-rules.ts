/** Checks of x-kubernetes-validations (KEP-2876), except for the expressions themselves. */
import type { FieldErrors } from "../field-error.ts";
import { ruleFieldPath } from "./rule-field-path.ts";
import { buildStructural, type JsonSchema, type Rule } from "./structural.ts";
import { unsupportedSchemaError } from "./structural-check.ts";

const REASONS = [
  "FieldValueDuplicate",
  "FieldValueForbidden",
  "FieldValueInvalid",
  "FieldValueRequired",
];
const LINE_BREAK = /[\n\r]/;

export function validateRules(schema: JsonSchema, path: string, errors: FieldErrors): void {
  const rules: Rule[] = schema["x-kubernetes-validations"] ?? [];
  if (rules.length === 0) return;
  const structural = buildStructural(schema);
  for (const [index, rule] of rules.entries()) {
    const at = `${path}.x-kubernetes-validations[${index}]`;
    validateRuleStrings(rule, at, errors);
    const { reason, fieldPath = "" } = rule;
    if (reason !== undefined && !REASONS.includes(reason)) {
      errors.notSupported(`${at}.reason`, reason, REASONS);
    }
    if (fieldPath === "") continue;
    if (fieldPath.trim() === "") {
      errors.invalid(`${at}.fieldPath`, fieldPath, "must be non-empty if specified");
    }
    if (LINE_BREAK.test(fieldPath)) {
      errors.invalid(`${at}.fieldPath`, fieldPath, "must not contain line breaks");
    }
    if (
      unsupportedSchemaError(schema) === undefined &&
      ruleFieldPath(structural, fieldPath) === undefined
    ) {
      errors.invalid(`${at}.fieldPath`, fieldPath, "must be a valid path");
    }
  }
}

function validateRuleStrings(
  { rule, message = "", messageExpression = "" }: Partial<Rule>,
  at: string,
  errors: FieldErrors,
): void {
  const expression = rule?.trim() ?? "";
  const text = message.trim();
  if (expression === "") {
    errors.required(`${at}.rule`, "rule is not specified");
  } else if (message !== "" && text === "") {
    errors.invalid(`${at}.message`, message, "must be non-empty if specified");
  } else if (LINE_BREAK.test(text)) {
    errors.invalid(`${at}.message`, message, "must not contain line breaks");
  } else if (LINE_BREAK.test(expression) && text === "") {
    errors.required(`${at}.message`, "message must be specified if rule contains line breaks");
  }
  if (messageExpression !== "" && messageExpression.trim() === "") {
    errors.required(`${at}.messageExpression`, "messageExpression must be non-empty if specified");
  }
}
