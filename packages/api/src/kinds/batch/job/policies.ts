/** Validates a Job's pod failure policy (KEP-3329) and success policy (KEP-3998). */

import { zip } from "@flotilla/base";
import type { FieldErrors } from "../../../field-error.ts";
import { internalForm } from "../../../internal/form.ts";
import { byteLength, qualifiedNameErrors } from "../../../names.ts";
import { asSent } from "../../../schema/as-sent.ts";
import { nonNegative } from "../../../validation/common.ts";
import { repeatedIndexes } from "../../../validation/repeats.ts";
import type { Job } from "../types.ts";
import { countIndexes, IndexListError } from "./indexes.ts";

type JobSpec = Partial<NonNullable<Job["spec"]>>;
type FailureRule = NonNullable<JobSpec["podFailurePolicy"]>["rules"][number];

const MAX_RULES = 20;
const MAX_EXIT_CODES = 255;
const MAX_PATTERNS = 20;
const MAX_INDEXES_BYTES = 64 * 1024;
const ACTIONS = ["Count", "FailIndex", "FailJob", "Ignore"];
const OPERATORS = ["In", "NotIn"];
const STATUSES = ["False", "True", "Unknown"];

const list = (values: readonly string[]): string =>
  `[${values.map((value) => JSON.stringify(value)).join(" ")}]`;

function requiredOneOf(
  field: string,
  value: string | undefined,
  supported: readonly string[],
  errors: FieldErrors,
): void {
  if (!value) {
    errors.required(field, `valid values: ${list(supported)}`);
  } else if (!supported.includes(value)) {
    errors.notSupported(field, value, supported);
  }
}

export function validatePodFailurePolicy(spec: JobSpec, field: string, errors: FieldErrors): void {
  const rules = spec.podFailurePolicy?.rules ?? [];
  const pod = spec.template?.spec;
  const names = new Set(
    [...(pod?.containers ?? []), ...(pod?.initContainers ?? [])].map(({ name }) => name),
  );
  if (rules.length > MAX_RULES) errors.tooMany(`${field}.rules`, rules.length, MAX_RULES);
  rules.forEach((rule, index) => {
    validateRule(rule, spec, names, `${field}.rules[${index}]`, errors);
  });
}

function validateRule(
  rule: FailureRule,
  spec: JobSpec,
  names: ReadonlySet<string>,
  field: string,
  errors: FieldErrors,
): void {
  requiredOneOf(`${field}.action`, rule.action, ACTIONS, errors);
  if (rule.action === "FailIndex" && spec.backoffLimitPerIndex === undefined) {
    errors.invalid(`${field}.action`, rule.action, "requires the backoffLimitPerIndex to be set");
  }
  const patterns = rule.onPodConditions ?? [];
  if (rule.onExitCodes) validateExitCodes(rule.onExitCodes, names, `${field}.onExitCodes`, errors);
  if (patterns.length > MAX_PATTERNS) {
    errors.tooMany(`${field}.onPodConditions`, patterns.length, MAX_PATTERNS);
  }
  patterns.forEach(({ type, status }, index) => {
    const at = `${field}.onPodConditions[${index}]`;
    errors.invalidEach(`${at}.type`, type ?? "", qualifiedNameErrors(type ?? ""));
    requiredOneOf(`${at}.status`, status, STATUSES, errors);
  });
  if (rule.onExitCodes && patterns.length > 0) {
    errors.invalidOmitValue(
      field,
      "specifying both OnExitCodes and OnPodConditions is not supported",
    );
  }
  if (!rule.onExitCodes && patterns.length === 0) {
    errors.invalidOmitValue(field, "specifying one of OnExitCodes and OnPodConditions is required");
  }
}

type ExitCodes = NonNullable<FailureRule["onExitCodes"]>;

function validateExitCodes(
  codes: ExitCodes,
  names: ReadonlySet<string>,
  field: string,
  errors: FieldErrors,
): void {
  const { operator, containerName } = codes;
  const values = codes.values ?? [];
  requiredOneOf(`${field}.operator`, operator, OPERATORS, errors);
  if (containerName !== undefined && !names.has(containerName)) {
    errors.invalid(
      `${field}.containerName`,
      containerName,
      "must be one of the container or initContainer names in the pod template",
    );
  }
  if (values.length === 0) {
    errors.invalid(`${field}.values`, asSent(codes, "values"), "at least one value is required");
  } else if (values.length > MAX_EXIT_CODES) {
    errors.tooMany(`${field}.values`, values.length, MAX_EXIT_CODES);
  }
  const repeated = repeatedIndexes(values);
  values.forEach((value, index) => {
    if (operator === "In" && value === 0) {
      errors.invalid(`${field}.values[${index}]`, value, "must not be 0 for the In operator");
    }
    if (repeated.has(index)) errors.duplicate(`${field}.values[${index}]`, value);
  });
  if (zip(values, values.slice(1)).some(([value, next]) => value > next)) {
    errors.invalid(`${field}.values`, values, "must be ordered");
  }
}

export function validateSuccessPolicy(spec: JobSpec, field: string, errors: FieldErrors): void {
  if (spec.completionMode !== "Indexed") {
    return errors.invalid(
      field,
      internalForm("batch/v1.SuccessPolicy", spec.successPolicy),
      "requires indexed completion mode",
    );
  }

  const rules = spec.successPolicy?.rules ?? [];
  const completions = spec.completions ?? 0;
  if (rules.length === 0) {
    errors.required(
      `${field}.rules`,
      "at least one rules must be specified when the successPolicy is specified",
    );
  }
  if (rules.length > MAX_RULES) errors.tooMany(`${field}.rules`, rules.length, MAX_RULES);

  rules.forEach(({ succeededCount: count, succeededIndexes: indexes }, index) => {
    const at = `${field}.rules[${index}]`;
    if (count === undefined && indexes === undefined) {
      errors.required(at, "at least one of succeededCount or succeededIndexes must be specified");
    }
    const total =
      indexes === undefined
        ? undefined
        : validateIndexes(indexes, completions, `${at}.succeededIndexes`, errors);

    nonNegative(`${at}.succeededCount`, count, errors);
    if (count !== undefined && count > completions) {
      const problem = `must be less than or equal to ${completions} (the number of specified completions)`;
      errors.invalid(`${at}.succeededCount`, count, problem);
    }
    if (count !== undefined && total !== undefined && count > total) {
      const problem = `must be less than or equal to ${total} (the number of indexes in the specified succeededIndexes field)`;
      errors.invalid(`${at}.succeededCount`, count, problem);
    }
  });
}

/** Returns the number of indexes in the list, or 0 if it fails to parse. */
function validateIndexes(
  text: string,
  completions: number,
  field: string,
  errors: FieldErrors,
): number {
  if (byteLength(text) > MAX_INDEXES_BYTES) errors.tooLong(field, MAX_INDEXES_BYTES);
  try {
    return countIndexes(text, completions);
  } catch (error) {
    if (!(error instanceof IndexListError)) throw error;
    errors.invalid(field, text, `error parsing succeededIndexes: ${error.message}`);
    return 0;
  }
}
