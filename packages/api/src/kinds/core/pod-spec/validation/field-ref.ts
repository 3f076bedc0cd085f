/**
 * Validates references of the downward API, which gives containers the fields and resources of
 * their pod as variables and files.
 */
import { captures } from "@flotilla/base";
import type { FieldErrors } from "../../../../field-error.ts";
import { qualifiedNameErrors } from "../../../../names.ts";
import { canonicalQuantity, parseQuantity } from "../../../../quantity.ts";

const NAMES = ["metadata.name", "metadata.namespace", "metadata.uid"];
export const ENV_FIELDS = [
  ...NAMES,
  "spec.nodeName",
  "spec.serviceAccountName",
  "status.hostIP",
  "status.hostIPs",
].concat(["status.podIP", "status.podIPs"]);
export const FILE_FIELDS = ["metadata.annotations", "metadata.labels", ...NAMES];
/**
 * All field paths of pods. Variables and files support only some of them. Unknown paths get a
 * message of their own.
 */
const KNOWN = new Set([
  ...ENV_FIELDS,
  ...FILE_FIELDS,
  "spec.restartPolicy",
  "spec.schedulerName",
  "status.phase",
]);

const RESOURCES = ["limits", "requests"].flatMap((kind) =>
  ["cpu", "ephemeral-storage", "memory"].map((name) => `${kind}.${name}`),
);
const HUGE_PAGES = /^(limits|requests)\.hugepages-/;
const BYTE_DIVISORS = [
  "1",
  "1k",
  "1M",
  "1G",
  "1T",
  "1P",
  "1E",
  "1Ki",
  "1Mi",
  "1Gi",
  "1Ti",
  "1Pi",
  "1Ei",
];
const SUBSCRIPTED = /^(?!\[')(.+?)\['(.*)'\]$/s;

interface FieldRef {
  apiVersion?: string;
  fieldPath?: string;
}

export function validateFieldRef(
  { apiVersion, fieldPath = "" }: FieldRef,
  known: readonly string[],
  field: string,
  errors: FieldErrors,
): void {
  if (!apiVersion) return errors.required(`${field}.apiVersion`);
  if (!fieldPath) return errors.required(`${field}.fieldPath`);
  if (apiVersion !== "v1") {
    return errors.invalid(
      `${field}.fieldPath`,
      fieldPath,
      `error converting fieldPath: unsupported pod version: ${apiVersion}`,
    );
  }
  const subscript = fieldPath.endsWith("']") && captures(SUBSCRIPTED, fieldPath, 2);
  if (subscript) return validateSubscript(subscript[0], subscript[1], fieldPath, field, errors);
  // "spec.host" is the name that spec.nodeName had before Kubernetes 1.0.
  const path = fieldPath === "spec.host" ? "spec.nodeName" : fieldPath;
  if (!KNOWN.has(path)) {
    return errors.invalid(
      `${field}.fieldPath`,
      fieldPath,
      `error converting fieldPath: field label not supported: ${fieldPath}`,
    );
  }
  if (!known.includes(path)) errors.notSupported(`${field}.fieldPath`, path, known);
}

function validateSubscript(
  path: string,
  key: string,
  fieldPath: string,
  field: string,
  errors: FieldErrors,
): void {
  if (path === "metadata.annotations") {
    errors.invalidEach(field, key.toLowerCase(), qualifiedNameErrors(key.toLowerCase()));
  } else if (path === "metadata.labels") {
    errors.invalidEach(field, key, qualifiedNameErrors(key));
  } else {
    errors.invalid(
      `${field}.fieldPath`,
      fieldPath,
      `error converting fieldPath: field label does not support subscript: ${fieldPath}`,
    );
  }
}

interface ResourceRef {
  containerName?: string;
  resource?: string;
  divisor?: string;
}

/**
 * Validates a reference to a container's resource. In a variable, it may leave out the container
 * and means the variable's own.
 */
export function validateResourceRef(
  ref: ResourceRef,
  { inFile }: { inFile: boolean },
  field: string,
  errors: FieldErrors,
): void {
  const { resource = "" } = ref;
  if (inFile && !ref.containerName) {
    errors.required(`${field}.containerName`);
  } else if (resource === "") {
    errors.required(`${field}.resource`);
  } else if (!RESOURCES.includes(resource) && !HUGE_PAGES.test(resource)) {
    errors.notSupported(`${field}.resource`, resource, RESOURCES);
  }
  validateDivisor(resource, ref.divisor, `${field}.divisor`, errors);
}

function validateDivisor(
  resource: string,
  divisor: string | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (divisor === undefined || parseQuantity(divisor).nanos === 0n) return;
  if (!RESOURCES.includes(resource) && !HUGE_PAGES.test(resource)) return;

  // The canonical string matters, not the value: 1Ki is allowed, but 1024 isn't.
  const isOneOf = (values: readonly string[]): boolean =>
    values.includes(canonicalQuantity(divisor));

  if (/\.cpu$/.test(resource)) {
    if (!isOneOf(["1m", "1"])) {
      errors.invalid(
        field,
        resource,
        "only divisor's values 1m and 1 are supported with the cpu resource",
      );
    }
    return;
  }

  const kinds: [RegExp, string][] = [
    [/\.memory$/, "memory resource"],
    [/\.ephemeral-storage$/, "local ephemeral storage resource"],
    [HUGE_PAGES, "hugepages resource"],
  ];
  const kind = kinds.find(([pattern]) => pattern.test(resource))?.[1];
  if (!kind || isOneOf(BYTE_DIVISORS)) return;
  errors.invalid(
    field,
    resource,
    `only divisor's values ${BYTE_DIVISORS.join(", ")} are supported with the ${kind}`,
  );
}
