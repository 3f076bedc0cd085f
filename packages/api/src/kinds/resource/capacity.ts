/**
 * Validates the request policy for the capacity of a device shared by several claims (KEP-5075).
 */
import type * as k8s from "@kubernetes/client-node";
import type { FieldErrors } from "../../field-error.ts";
import {
  addQuantity,
  compareQuantity,
  formatQuantity,
  parseQuantity,
  type Quantity,
} from "../../quantity.ts";
import type { Wire } from "../../types.ts";
import { validateList } from "./lists.ts";

type Policy = Wire<k8s.V1CapacityRequestPolicy>;
type Range = NonNullable<Policy["validRange"]>;

const MAX_VALUES = 10;
const NANOS = 1_000_000_000n;

const quantity = (text: unknown): Quantity => parseQuantity(String(text));
const isGreater = (a: unknown, b: unknown): boolean =>
  compareQuantity(quantity(a), quantity(b)) > 0;

/**
 * Rounds a quantity to an integer, away from zero, because upstream compares values and steps that
 * way.
 */
function roundedInteger(text: string): bigint {
  const { nanos } = quantity(text);
  return nanos / NANOS + BigInt(Math.sign(Number(nanos % NANOS)));
}

/**
 * Validates the policy that says which amounts of a device's capacity may be requested.
 * @param total the device's total capacity
 */
export function validateRequestPolicy(
  policy: Policy,
  total: string,
  field: string,
  errors: FieldErrors,
): void {
  const { validValues = [], validRange, default: defaultValue } = policy;
  if (validValues.length > 0 && validRange) {
    const message =
      'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time';
    errors.forbidden(field, message);
  } else if (validValues.length > 0) {
    if (defaultValue === undefined) {
      errors.required(`${field}.default`, "required when validValues is defined");
    } else {
      validateValues(validValues, defaultValue, total, `${field}.validValues`, errors);
    }
  } else if (validRange) {
    if (defaultValue === undefined) {
      errors.required(`${field}.default`, "required when validRange is defined");
    } else {
      validateRange(validRange, defaultValue, total, `${field}.validRange`, errors);
    }
  }
}

function validateValues(
  values: readonly string[],
  defaultValue: string,
  total: string,
  field: string,
  errors: FieldErrors,
): void {
  values.forEach((value, index) => {
    if (index > 0 && isGreater(values[index - 1], value)) {
      errors.invalid(`${field}[${index}]`, value, "values must be sorted in ascending order");
    }
  });
  const check = (value: string, at: string) => {
    if (isGreater(value, total)) {
      errors.invalid(at, value, `option is larger than capacity value: ${total}`);
    }
  };
  validateList(values, field, MAX_VALUES, errors, check, (value) => String(roundedInteger(value)));
  if (!values.some((value) => compareQuantity(quantity(value), quantity(defaultValue)) === 0)) {
    errors.invalid(
      field,
      defaultValue,
      "default value is not valid according to the requestPolicy",
    );
  }
}

function validateRange(
  { min, max, step }: Range,
  defaultValue: string,
  total: string,
  field: string,
  errors: FieldErrors,
): void {
  if (min === undefined) {
    return errors.required(`${field}.min`, "required when validRange is defined");
  }

  if (isGreater(min, total)) {
    errors.invalid(`${field}.min`, min, `min is larger than capacity value: ${total}`);
  }
  if (isGreater(min, defaultValue)) {
    errors.invalid(`${field}.min`, defaultValue, `default is less than min: ${min}`);
  }
  if (max !== undefined) {
    if (isGreater(min, max)) errors.invalid(`${field}.max`, min, `min is larger than max: ${max}`);
    if (isGreater(max, total)) {
      errors.invalid(`${field}.max`, max, `max is larger than capacity value: ${total}`);
    }
    if (isGreater(defaultValue, max)) {
      errors.invalid(`${field}.max`, defaultValue, `default is more than max: ${max}`);
    }
  }

  if (step === undefined) return;
  const first = addQuantity(quantity(min), quantity(step));
  if (compareQuantity(first, quantity(total)) > 0) {
    errors.invalid(
      `${field}.step`,
      step,
      `one step ${formatQuantity(first)} is larger than capacity value: ${total}`,
    );
  }

  for (const value of max === undefined ? [defaultValue] : [defaultValue, max]) {
    const size = roundedInteger(step);
    const above = roundedInteger(value) - roundedInteger(min);
    const message = `value is not a multiple of a given step (${step}) from (${min})`;
    if (size === 0n || above % size !== 0n) errors.invalid(`${field}.step`, value, message);
  }
}
