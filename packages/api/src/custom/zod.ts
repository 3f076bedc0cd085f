// Validates values with zod, and reports the problems as Kubernetes does.
import type * as z from "zod";
import type { FieldErrors } from "../field-error.ts";
import { MAX_PROBLEMS } from "../limits.ts";

/**
 * Validates a value, and fills in the schema's defaults.
 * @returns undefined if the value is invalid, in which case `errors` says why
 */
export function parseWithSchema<T>(
  schema: z.ZodType<T>,
  value: unknown,
  errors: FieldErrors,
): T | undefined {
  const result = schema.safeParse(value, { reportInput: true });
  for (const issue of result.error?.issues.slice(0, MAX_PROBLEMS) ?? []) reportIssue(issue, errors);
  return result.data;
}

function reportIssue(issue: z.core.$ZodIssue, errors: FieldErrors): void {
  const { input, message } = issue;
  const field = formatPath(issue.path);

  if (issue.code === "unrecognized_keys") {
    for (const key of issue.keys.slice(0, MAX_PROBLEMS)) {
      errors.forbidden(formatPath([...issue.path, key]), "unknown field");
    }
  } else if (input === undefined) {
    errors.required(field);
  } else if (issue.code === "invalid_value") {
    errors.notSupported(field, input, issue.values.map(String));
  } else if (typeof input === "object") {
    errors.invalidOmitValue(field, message);
  } else {
    errors.invalid(field, input, message);
  }
}

function formatPath(path: readonly PropertyKey[]): string {
  const parts = path.map((key) => (typeof key === "number" ? `[${key}]` : `.${String(key)}`));
  return parts.join("").replace(/^\./, "") || "(the whole file)";
}
