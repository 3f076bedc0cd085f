/** Validates PersistentVolumeClaims (upstream: ValidatePersistentVolumeClaim). */

import type { FieldErrors } from "../../../field-error.ts";
import { internalDifference } from "../../../internal/form.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { dns1123LabelErrors, dns1123SubdomainErrors, qualifiedNameErrors } from "../../../names.ts";
import {
  compareQuantity,
  parseQuantity,
  quantityValue,
  type ResourceList,
} from "../../../quantity.ts";
import { copyAsSent, isSent } from "../../../schema/as-sent.ts";
import { immutable, optionalOneOf, validateLabelSelector } from "../../../validation/common.ts";
import type { PersistentVolumeClaim } from "../types.ts";

type ClaimSpec = NonNullable<PersistentVolumeClaim["spec"]>;

const MODES = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];
export const VOLUME_MODES = ["Block", "Filesystem"];
/** The beta annotation that preceded spec.storageClassName. */
export const OLD_CLASS = "volume.beta.kubernetes.io/storage-class";
const CLAIM_MUTABLE =
  "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims";

export function validateModes(modes: readonly string[], field: string, errors: FieldErrors): void {
  for (const mode of modes) if (!MODES.includes(mode)) errors.notSupported(field, mode, MODES);
  if (
    modes.includes("ReadWriteOncePod") &&
    modes.some((mode) => mode !== "ReadWriteOncePod" && MODES.includes(mode))
  ) {
    errors.forbidden(field, "may not use ReadWriteOncePod with other access modes");
  }
}

/**
 * Adds an error for each invalid field in the spec of a PersistentVolumeClaim.
 * @param old the stored claim, in an update
 */
export function validateClaim(
  { spec }: PersistentVolumeClaim,
  errors: FieldErrors,
  old?: PersistentVolumeClaim,
): void {
  // Older servers didn't check the groups of data sources, and updates can't change them.
  const hadGroup =
    (old?.spec?.dataSource?.apiGroup ?? old?.spec?.dataSourceRef?.apiGroup) !== undefined;
  validateClaimSpec(spec ?? {}, "spec", errors, hadGroup);
}

/**
 * Validates a claim's spec at the path `field`, such as its access modes, size and data sources.
 * @param allowsAnyGroup whether the API groups of the data sources may have any form
 */
export function validateClaimSpec(
  spec: ClaimSpec,
  field: string,
  errors: FieldErrors,
  allowsAnyGroup = false,
): void {
  const { accessModes = [], storageClassName, dataSource, dataSourceRef } = spec;
  if (accessModes.length === 0) {
    errors.required(`${field}.accessModes`, "at least 1 access mode is required");
  }
  validateLabelSelector(spec.selector, `${field}.selector`, errors);
  validateModes(accessModes, `${field}.accessModes`, errors);

  const storage = spec.resources?.requests?.["storage"];
  if (storage === undefined) {
    errors.required(`${field}.resources[storage]`);
  } else if (quantityValue(storage) <= 0) {
    errors.invalid(`${field}.resources[storage]`, storage, "must be greater than zero");
  }

  if (storageClassName) {
    errors.invalidEach(
      `${field}.storageClassName`,
      storageClassName,
      dns1123SubdomainErrors(storageClassName),
    );
  }
  optionalOneOf(`${field}.volumeMode`, spec.volumeMode, VOLUME_MODES, errors);

  for (const [name, source] of Object.entries({ dataSource, dataSourceRef })) {
    if (!source) continue;
    if (!source.name) errors.required(`${field}.${name}.name`);
    if (!source.kind) errors.required(`${field}.${name}.kind`);
    if (!source.apiGroup && source.kind !== "PersistentVolumeClaim") {
      errors.invalid(
        `${field}.${name}`,
        source.kind ?? "",
        "must be 'PersistentVolumeClaim' when referencing the default apiGroup",
      );
    }
    if (source.apiGroup && !allowsAnyGroup) {
      errors.invalidEach(
        `${field}.${name}.apiGroup`,
        source.apiGroup,
        dns1123SubdomainErrors(source.apiGroup),
      );
    }

    const { namespace } = source as NonNullable<ClaimSpec["dataSourceRef"]>;
    if (namespace) {
      errors.invalidEach(`${field}.${name}.namespace`, namespace, dns1123LabelErrors(namespace));
    }
  }

  const named = (source: ClaimSpec["dataSource"]) => [source?.apiGroup, source?.kind, source?.name];
  if (dataSource && dataSourceRef?.namespace) {
    errors.invalid(field, {}, "may not be specified when dataSourceRef.namespace is specified");
  } else if (dataSource && dataSourceRef && !jsonEqual(named(dataSource), named(dataSourceRef))) {
    errors.invalid(field, {}, "must match dataSourceRef");
  }

  const { volumeAttributesClassName: attributes } = spec;
  if (attributes) {
    errors.invalidEach(
      `${field}.volumeAttributesClassName`,
      attributes,
      dns1123SubdomainErrors(attributes),
    );
  }
}

export function validateClaimUpdate(
  claim: PersistentVolumeClaim,
  old: PersistentVolumeClaim,
  errors: FieldErrors,
): void {
  const [spec, before]: [ClaimSpec, ClaimSpec] = [claim.spec ?? {}, old.spec ?? {}];
  const restored = copyAsSent(spec);
  // The name of the volume may be set once.
  const expected = before.volumeName ? before : { ...before, volumeName: spec.volumeName };

  const [newClass, oldClass] = [claim, old].map(
    ({ metadata }) => metadata.annotations?.[OLD_CLASS],
  );
  // The class may be set once, too, unless the old annotation names another one.
  const setsClass =
    before.storageClassName === undefined &&
    (oldClass === undefined || oldClass === spec.storageClassName);
  if (setsClass) restored.storageClassName = before.storageClassName;

  const requested = spec.resources?.requests?.["storage"];
  const previous = before.resources?.requests?.["storage"];
  if (claim.status?.phase === "Bound") {
    if (isSent(spec.resources, "requests") && previous !== undefined) {
      restored.resources = {
        ...spec.resources,
        requests: { ...spec.resources?.requests, storage: previous },
      };
    }
    restored.volumeAttributesClassName = before.volumeAttributesClassName;
  }

  // The class may move from the old annotation to the field, if it stays the same.
  const moved = setsClass && newClass === undefined;
  if (!moved) {
    immutable(`metadata.annotations.${OLD_CLASS}`, newClass ?? "", oldClass ?? "", errors);
  }

  if (!jsonEqual(withParsedQuantities(restored), withParsedQuantities(expected))) {
    errors.forbidden(
      "spec",
      `${CLAIM_MUTABLE}\n${internalDifference("core/v1.PersistentVolumeClaimSpec", expected, restored)}`,
    );
  }

  const capacity = old.status?.capacity?.["storage"] ?? "0";
  const smaller = (a: string, b: string) => compareQuantity(parseQuantity(a), parseQuantity(b)) < 0;
  // After a failed expansion the request may shrink again, but not below the volume's actual size.
  if (smaller(requested ?? "0", previous ?? "0") && !smaller(capacity, requested ?? "0")) {
    errors.forbidden(
      "spec.resources.requests.storage",
      "field can not be less than status.capacity",
    );
  }

  // Upstream's message names the field without "spec".
  immutable("volumeMode", spec.volumeMode, before.volumeMode, errors);

  const { volumeAttributesClassName: attributes } = spec;
  if (old.status?.currentVolumeAttributesClassName === undefined || attributes) return;
  if (attributes === before.volumeAttributesClassName) return;
  const none = attributes === undefined ? "nil" : "empty string";
  const why = `update to ${none} is forbidden when status.currentVolumeAttributesClassName is not nil`;
  errors.forbidden("spec.volumeAttributesClassName", why);
}

/** Returns a spec for comparisons, in which "1Gi" and "1073741824" are the same. */
function withParsedQuantities({ resources, ...spec }: ClaimSpec): object {
  const parseAll = (list: ResourceList = {}) =>
    Object.fromEntries(
      Object.entries(list).map(([name, text]) => [name, parseQuantity(text).nanos]),
    );
  return { ...spec, requests: parseAll(resources?.requests), limits: parseAll(resources?.limits) };
}

const RESIZE_STATUSES = [
  "ControllerResizeInProgress",
  "ControllerResizeInfeasible",
  "NodeResizeInProgress",
  "NodeResizeInfeasible",
  "NodeResizePending",
];

export function validateClaimStatus(
  { status }: PersistentVolumeClaim,
  _old: PersistentVolumeClaim,
  errors: FieldErrors,
): void {
  const checkQuantity = (text: string, field: string) => {
    const amount = quantityValue(text);
    if (amount < 0) errors.invalid(field, Number(amount), "must be a valid resource quantity");
  };
  for (const [name, text] of Object.entries(status?.capacity ?? {})) {
    checkQuantity(text, `status.capacity[${name}]`);
  }
  for (const [name, state] of Object.entries(status?.allocatedResourceStatuses ?? {})) {
    const field = "status.allocatedResourceStatuses";
    validateResourceName(name, field, errors);
    if (!RESIZE_STATUSES.includes(state)) errors.notSupported(field, name, RESIZE_STATUSES);
  }
  for (const [name, text] of Object.entries(status?.allocatedResources ?? {})) {
    const field = "status.allocatedResources";
    if (validateResourceName(name, field, errors)) checkQuantity(text, `${field}[${name}]`);
  }
}

/**
 * Checks that the resource is storage or a non-native resource, the only ones that claims can have,
 * and returns whether it is.
 */
function validateResourceName(name: string, field: string, errors: FieldErrors): boolean {
  const problems = qualifiedNameErrors(name);
  errors.invalidEach(field, name, problems);
  if (problems.length > 0) return false;
  const isNative = !name.includes("/") || name.includes("kubernetes.io/");
  if (isNative && name !== "storage") errors.notSupported(field, name, ["storage"]);
  return !isNative || name === "storage";
}
