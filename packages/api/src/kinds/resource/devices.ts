/** Validates the device requests of a claim, and the selectors and configuration of a class. */
import type * as k8s from "@kubernetes/client-node";
import type { FieldErrors } from "../../field-error.ts";
import { byteLength, dns1123SubdomainErrors } from "../../names.ts";
import { isObject } from "../../schema/conform.ts";
import type { Wire } from "../../types.ts";
import { csiDriverName as driverName } from "../core/pod-spec/validation/volume-sources.ts";
import { attributeName, dnsLabel, validateList } from "./lists.ts";
import { defaultTolerations, validateTolerations } from "./taints.ts";

export type DeviceClaim = Wire<k8s.V1DeviceClaim>;
type Request = Wire<k8s.V1DeviceRequest>;
type OneRequest = Wire<k8s.V1ExactDeviceRequest> | Wire<k8s.V1DeviceSubRequest>;
type Selector = Wire<k8s.V1DeviceSelector>;
type Configuration = Wire<k8s.V1DeviceClassConfiguration>;

export const MAX_ITEMS = 32;
const MAX_ALTERNATIVES = 8;
const MAX_EXPRESSION_BYTES = 10 * 1024;
const MAX_DATA_BYTES = 10 * 1024;
const NOT_A_REQUEST =
  "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";
const EXACTLY_ONE = "exactly one of `exactly` or `firstAvailable` is required";

const byName = ({ name }: { name: string }) => name;
const byItself = (name: string) => name;

export function defaultRequests(devices: DeviceClaim | undefined): void {
  for (const { exactly, firstAvailable = [] } of devices?.requests ?? []) {
    for (const request of [...(exactly ? [exactly] : []), ...firstAvailable]) {
      request.allocationMode ||= "ExactCount";
      if (request.allocationMode === "ExactCount") request.count ||= 1;
      defaultTolerations(request.tolerations);
    }
  }
}

export function validateDeviceClaim(
  devices: DeviceClaim,
  field: string,
  errors: FieldErrors,
): void {
  const { requests = [], constraints = [], config = [] } = devices;
  const names = requestNames(devices);
  const refer = (list: readonly string[] | undefined, at: string) =>
    validateReferences(list, names, `${at}.requests`, errors);

  validateList(
    requests,
    `${field}.requests`,
    MAX_ITEMS,
    errors,
    (request, at) => validateRequest(request, at, errors),
    byName,
  );

  validateList(constraints, `${field}.constraints`, MAX_ITEMS, errors, (constraint, at) => {
    refer(constraint.requests, at);
    const { matchAttribute, distinctAttribute } = constraint;
    if (matchAttribute !== undefined) {
      attributeName(matchAttribute, `${at}.matchAttribute`, errors, { requiresDomain: true });
    } else if (distinctAttribute !== undefined) {
      attributeName(distinctAttribute, `${at}.distinctAttribute`, errors, { requiresDomain: true });
    } else {
      errors.required(
        at,
        'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set',
      );
    }
  });

  validateList(config, `${field}.config`, MAX_ITEMS, errors, (one, at) => {
    refer(one.requests, at);
    validateConfiguration(one, at, errors);
  });
}

/**
 * Validates a list of references to a claim's device requests.
 * @param names what `requestNames` returns
 */
export function validateReferences(
  list: readonly string[] | undefined,
  names: ReadonlySet<string>,
  field: string,
  errors: FieldErrors,
): void {
  validateList(
    list ?? [],
    field,
    MAX_ITEMS,
    errors,
    (name, at) => validateReference(name, names, at, errors),
    byItself,
  );
}

export function validateReference(
  name: string,
  names: ReadonlySet<string>,
  field: string,
  errors: FieldErrors,
): void {
  const parts = name.split("/");
  if (parts.length <= 2) for (const part of parts) dnsLabel(part, field, errors);
  if (!names.has(name)) errors.invalid(field, name, NOT_A_REQUEST);
}

/**
 * Returns the names of a claim's requests, such as "gpu". Alternatives within a request have names
 * such as "gpu/large".
 */
export function requestNames({ requests = [] }: DeviceClaim): Set<string> {
  return new Set(
    requests.flatMap(({ name, firstAvailable = [] }) => [
      ...(name.includes("/") ? [] : [name]),
      ...firstAvailable.map((one) => `${name}/${one.name}`),
    ]),
  );
}

function validateRequest(
  { name, exactly, firstAvailable = [] }: Request,
  field: string,
  errors: FieldErrors,
): void {
  dnsLabel(name, `${field}.name`, errors);
  if (exactly && firstAvailable.length > 0) {
    return errors.invalid(field, null, `${EXACTLY_ONE}, but multiple fields are set`);
  }
  if (!exactly && firstAvailable.length === 0) return errors.required(field, EXACTLY_ONE);
  if (exactly) return validateOne(exactly, `${field}.exactly`, errors);
  const alternative = (one: Wire<k8s.V1DeviceSubRequest>, at: string) => {
    dnsLabel(one.name, `${at}.name`, errors);
    validateOne(one, at, errors);
  };
  validateList(
    firstAvailable,
    `${field}.firstAvailable`,
    MAX_ALTERNATIVES,
    errors,
    alternative,
    byName,
  );
}

function validateOne(request: OneRequest, field: string, errors: FieldErrors): void {
  const { deviceClassName, selectors = [], allocationMode: mode, count = 0 } = request;
  if (!deviceClassName) {
    errors.required(`${field}.deviceClassName`);
  } else {
    errors.invalidEach(
      `${field}.deviceClassName`,
      deviceClassName,
      dns1123SubdomainErrors(deviceClassName),
    );
  }
  validateSelectors(selectors, `${field}.selectors`, errors);
  if (mode === "All" && count !== 0) {
    errors.invalid(`${field}.count`, count, "must not be specified when allocationMode is 'All'");
  } else if (mode === "ExactCount" && count <= 0) {
    errors.invalid(`${field}.count`, count, "must be greater than zero");
  } else if (mode !== "All" && mode !== "ExactCount") {
    errors.notSupported(`${field}.allocationMode`, mode, ["All", "ExactCount"]);
  }
  validateTolerations(request.tolerations ?? [], `${field}.tolerations`, errors);
}

/**
 * Validates selectors, except for whether their expressions are valid CEL, which the API server
 * does.
 */
export function validateSelectors(
  selectors: readonly Selector[],
  field: string,
  errors: FieldErrors,
): void {
  validateList(selectors, field, MAX_ITEMS, errors, ({ cel }, at) => {
    if (!cel) {
      errors.required(`${at}.cel`);
    } else if (byteLength(cel.expression ?? "") > MAX_EXPRESSION_BYTES) {
      errors.tooLong(`${at}.cel.expression`, MAX_EXPRESSION_BYTES);
    }
  });
}

export function validateConfiguration(
  { opaque }: Configuration,
  field: string,
  errors: FieldErrors,
): void {
  if (!opaque) return errors.required(`${field}.opaque`);
  driverName(opaque.driver, `${field}.opaque.driver`, errors);
  const { parameters } = opaque as { parameters?: unknown };
  validateDriverData(parameters, `${field}.opaque.parameters`, errors);
}

/** Validates opaque, driver-specific JSON. */
export function validateDriverData(data: unknown, field: string, errors: FieldErrors): void {
  if (data === undefined || data === null) {
    errors.required(field);
  } else if (byteLength(JSON.stringify(data)) > MAX_DATA_BYTES) {
    errors.tooLong(field, MAX_DATA_BYTES);
  } else if (!isObject(data)) {
    errors.invalid(field, "<value omitted>", "must be a valid JSON object");
  }
}
