/** Validates LimitRanges (upstream: ValidateLimitRange). */
import type { FieldErrors } from "../../../field-error.ts";
import { qualifiedNameErrors } from "../../../names.ts";
import {
  compareQuantity,
  formatQuantity,
  parseQuantity,
  type Quantity,
  type ResourceList,
} from "../../../quantity.ts";
import {
  mayOvercommit,
  validateContainerResourceName,
  validateResourceName,
} from "../pod-spec/validation/resources.ts";
import type { LimitRange } from "../types.ts";

type Limit = NonNullable<LimitRange["spec"]>["limits"][number];

const TYPES = ["Container", "PersistentVolumeClaim", "Pod"];
const LISTS = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] as const;
const ONE = 1_000_000_000n;

export function validateLimitRange(range: LimitRange, errors: FieldErrors): void {
  const seen = new Set<string>();
  (range.spec?.limits ?? []).forEach((limit, index) => {
    const at = `spec.limits[${index}]`;
    validateType(limit.type ?? "", `${at}.type`, errors);
    if (seen.has(limit.type)) errors.duplicate(`${at}.type`, limit.type);
    seen.add(limit.type);

    for (const list of LISTS) {
      if (limit.type === "Pod" && (list === "default" || list === "defaultRequest")) {
        if (size(limit[list]) > 0) {
          errors.forbidden(`${at}.${list}`, "may not be specified when `type` is 'Pod'");
        }
      } else {
        for (const name of Object.keys(limit[list] ?? {})) {
          validateName(limit.type, name, `${at}.${list}[${name}]`, errors);
        }
      }
    }
    if (
      limit.type === "PersistentVolumeClaim" &&
      limit.min?.["storage"] === undefined &&
      limit.max?.["storage"] === undefined
    ) {
      errors.required(
        `${at}.limits`,
        "either minimum or maximum storage value is required, but neither was provided",
      );
    }

    // Defaults for type Pod were rejected above, so they aren't compared.
    const { default: _, defaultRequest: __, ...others } = limit;
    const compared: Limit = limit.type === "Pod" ? others : limit;
    const names = new Set(LISTS.flatMap((list) => Object.keys(compared[list] ?? {})));
    for (const name of names) validateOrder(compared, name, at, errors);
  });
}

const size = (list: ResourceList | undefined): number => Object.keys(list ?? {}).length;

function validateType(type: string, field: string, errors: FieldErrors): void {
  const problems = qualifiedNameErrors(type);
  if (problems.length > 0) {
    errors.invalidEach(field, type, problems);
  } else if (!type.includes("/") && !TYPES.includes(type)) {
    errors.invalid(field, type, "must be a standard limit type or fully qualified");
  }
}

function validateName(type: string, name: string, field: string, errors: FieldErrors): void {
  if (type === "Container" || type === "Pod") {
    validateContainerResourceName(name, field, errors);
  } else {
    validateResourceName(name, field, errors);
  }
}

/** Checks that min ≤ default request ≤ default limit ≤ max. Values that are not set are skipped. */
function validateOrder(limit: Limit, name: string, field: string, errors: FieldErrors): void {
  const value = (list: (typeof LISTS)[number]): Quantity | undefined => {
    const text = limit[list]?.[name];
    return text === undefined ? undefined : parseQuantity(text);
  };
  const [max, min, limited, requested, ratio] = LISTS.map(value);

  const text = (quantity: Quantity) => formatQuantity(quantity);
  const above = (a: Quantity | undefined, b: Quantity | undefined): boolean =>
    !!a && !!b && compareQuantity(a, b) > 0;
  const report = (list: string, badValue: Quantity, problem: string) =>
    errors.invalid(`${field}.${list}[${name}]`, text(badValue), problem);

  if (min && max && above(min, max)) {
    report("min", min, `min value ${text(min)} is greater than max value ${text(max)}`);
  }
  if (min && requested && above(min, requested)) {
    report(
      "defaultRequest",
      requested,
      `min value ${text(min)} is greater than default request value ${text(requested)}`,
    );
  }
  if (requested && max && above(requested, max)) {
    report(
      "defaultRequest",
      requested,
      `default request value ${text(requested)} is greater than max value ${text(max)}`,
    );
  }
  if (requested && limited && above(requested, limited)) {
    report(
      "defaultRequest",
      requested,
      `default request value ${text(requested)} is greater than default limit value ${text(limited)}`,
    );
  }

  if (min && limited && above(min, limited)) {
    report("default", min, `min value ${text(min)} is greater than default value ${text(limited)}`);
  }
  if (limited && max && above(limited, max)) {
    report("default", max, `default value ${text(limited)} is greater than max value ${text(max)}`);
  }

  if (ratio && ratio.nanos < ONE) {
    report("maxLimitRequestRatio", ratio, `ratio ${text(ratio)} is less than 1`);
  }
  if (ratio && min && max && min.nanos !== 0n) {
    const maxRatio = Number(max.nanos) / Number(min.nanos);
    if (Number(ratio.nanos) / Number(ONE) > maxRatio) {
      report(
        "maxLimitRequestRatio",
        ratio,
        `ratio ${text(ratio)} is greater than max/min = ${maxRatio.toFixed(6)}`,
      );
    }
  }

  if (limited && requested && !mayOvercommit(name) && compareQuantity(limited, requested) !== 0) {
    const problem = `default value ${text(limited)} must equal to defaultRequest value ${text(requested)} in ${name}`;
    report("defaultRequest", requested, problem);
  }
}
