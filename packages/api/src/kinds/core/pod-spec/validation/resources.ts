/** Validates resource requests and limits (upstream: ValidateResourceRequirements). */
import type { FieldErrors } from "../../../../field-error.ts";
import { qualifiedNameErrors } from "../../../../names.ts";
import {
  compareQuantity,
  parseQuantity,
  QuantityError,
  quantityValue,
  type ResourceList,
} from "../../../../quantity.ts";
import { NON_NEGATIVE } from "../../../../validation/common.ts";

const CONTAINER_RESOURCES = ["cpu", "memory", "ephemeral-storage"];
const STANDARD_RESOURCES = [
  ...CONTAINER_RESOURCES,
  "pods",
  "services",
  "secrets",
  "configmaps",
  "storage",
].concat([
  "requests.cpu",
  "requests.memory",
  "requests.ephemeral-storage",
  "requests.storage",
  "limits.cpu",
  "limits.memory",
  "limits.ephemeral-storage",
  "resourcequotas",
  "replicationcontrollers",
  "persistentvolumeclaims",
  "services.nodeports",
  "services.loadbalancers",
]);

export interface Requirements {
  requests?: ResourceList;
  limits?: ResourceList;
}

export function validateRequirements(
  requirements: Requirements,
  field: string,
  errors: FieldErrors,
  checkName = validateContainerResourceName,
): void {
  const { requests = {}, limits = {} } = requirements;
  validateList(limits, `${field}.limits`, checkName, errors);
  validateList(requests, `${field}.requests`, checkName, errors);
  for (const [name, request] of Object.entries(requests)) {
    const limit = limits[name];
    if (limit !== undefined) {
      compareWithLimit(name, request, limit, `${field}.requests`, errors);
    } else if (!mayOvercommit(name)) {
      errors.required(`${field}.limits`, "Limit must be set for non overcommitable resources");
    }
  }
  const names = [...Object.keys(requests), ...Object.keys(limits)];
  if (names.some(isHugePages) && !names.includes("cpu") && !names.includes("memory")) {
    errors.forbidden(field, "HugePages require cpu or memory");
  }
}

const HUGE_PAGES = "hugepages-";
const isHugePages = (name: string): boolean => name.startsWith(HUGE_PAGES);

/**
 * Returns whether an amount is a multiple of the page size in the name, such as "hugepages-2Mi".
 */
function isPageMultiple(name: string, amount: string): boolean {
  try {
    const size = name.slice(HUGE_PAGES.length);
    const pageBytes = quantityValue(size);
    return (
      pageBytes > 0 &&
      parseQuantity(size).nanos % 1_000_000_000n === 0n &&
      quantityValue(amount) % pageBytes === 0
    );
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    return false; // the name contains no size
  }
}

function compareWithLimit(
  name: string,
  request: string,
  limit: string,
  field: string,
  errors: FieldErrors,
): void {
  const order = compareQuantity(parseQuantity(request), parseQuantity(limit));
  if (mayOvercommit(name)) {
    if (order > 0) {
      errors.invalid(field, request, `must be less than or equal to ${name} limit of ${limit}`);
    }
  } else if (order !== 0) {
    errors.invalid(field, request, `must be equal to ${name} limit of ${limit}`);
  }
}

/**
 * Returns whether a container's limit may exceed its request. For huge pages and extended resources
 * ("nvidia.com/gpu") both must be equal.
 */
export const mayOvercommit = (name: string): boolean =>
  (!name.includes("/") || name.includes("kubernetes.io/")) && !name.startsWith("hugepages-");

type NameCheck = (name: string, field: string, errors: FieldErrors) => void;

function validateList(
  list: ResourceList,
  field: string,
  checkName: NameCheck,
  errors: FieldErrors,
): void {
  for (const [name, text] of Object.entries(list)) {
    checkName(name, `${field}[${name}]`, errors);
    validateQuantity(name, text, `${field}[${name}]`, errors);
    if (isHugePages(name) && !isPageMultiple(name, text)) {
      errors.invalid(
        `${field}[${name}]`,
        text,
        `${text} is not positive integer multiple of ${name}`,
      );
    }
  }
}

/** Validates a resource name, for any kind of object. Returns whether it is valid. */
export function validateResourceName(name: string, field: string, errors: FieldErrors): boolean {
  const problems = qualifiedNameErrors(name);
  if (
    problems.length === 0 &&
    !name.includes("/") &&
    !STANDARD_RESOURCES.includes(name) &&
    !isHugePages(name)
  ) {
    problems.push("must be a standard resource type or fully qualified");
  }
  errors.invalidEach(field, name, problems);
  return problems.length === 0;
}

export function validateContainerResourceName(
  name: string,
  field: string,
  errors: FieldErrors,
): void {
  validateResourceName(name, field, errors);
  if (!name.includes("/")) {
    if (!CONTAINER_RESOURCES.includes(name) && !isHugePages(name)) {
      errors.invalid(field, name, "must be a standard resource for containers");
    }
  } else if (!name.includes("kubernetes.io/") && !isExtended(name)) {
    errors.invalid(field, name, "doesn't follow extended resource name standard");
  }
}

/** Returns whether a resource can be counted in a quota, where its name begins with "requests.". */
const isExtended = (name: string): boolean =>
  !name.startsWith("requests.") && qualifiedNameErrors(`requests.${name}`).length === 0;

export function validateQuantity(
  name: string,
  text: string,
  field: string,
  errors: FieldErrors,
): void {
  const quantity = parseQuantity(text);
  if (quantity.nanos < 0n) errors.invalid(field, text, NON_NEGATIVE);
  const isInteger = quantity.nanos % 1_000_000_000n === 0n;
  if (!isInteger && name.includes("/") && !name.includes("kubernetes.io/")) {
    errors.invalid(field, text, "must be an integer");
  }
}
