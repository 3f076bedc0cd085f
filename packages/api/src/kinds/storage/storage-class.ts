import { classNameColumn, DEFAULT_STORAGE_CLASS } from "../../default-class.ts";
import { ageColumn, column, defineResource } from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { jsonEqual } from "../../json-equal.ts";
import { qualifiedNameErrors } from "../../names.ts";
import { asSent } from "../../schema/as-sent.ts";
import { FIELD_IMMUTABLE, immutable, optionalOneOf } from "../../validation/common.ts";
import { oldLabelWarnings } from "../../validation/old-node-labels.ts";
import { repeatedIndexes } from "../../validation/repeats.ts";
import { validateParameters, validateProvisioner } from "./parameters.ts";
import { type StorageClass, StorageClasses } from "./types.ts";

export const storageClasses = defineResource(StorageClasses, {
  shortNames: ["sc"],
  table: [
    classNameColumn(DEFAULT_STORAGE_CLASS),
    column("Provisioner", ({ provisioner }) => provisioner ?? ""),
    column("ReclaimPolicy", ({ reclaimPolicy }) => reclaimPolicy ?? "Delete"),
    column("VolumeBindingMode", ({ volumeBindingMode }) => volumeBindingMode ?? "Immediate"),
    column("AllowVolumeExpansion", ({ allowVolumeExpansion }) => allowVolumeExpansion ?? false),
    ageColumn(),
  ],
  defaults(storageClass) {
    storageClass.reclaimPolicy ??= "Delete";
    storageClass.volumeBindingMode ??= "Immediate";
  },
  strategy: {
    validate,
    warnings: ({ allowedTopologies = [] }) =>
      allowedTopologies.flatMap(({ matchLabelExpressions = [] }, index) =>
        matchLabelExpressions.flatMap(({ key }, i) =>
          oldLabelWarnings(`allowedTopologies[${index}].matchLabelExpressions[${i}].key`, key),
        ),
      ),
    validateUpdate(storageClass, old, errors) {
      if (!jsonEqual(storageClass.parameters, old.parameters)) {
        errors.invalid("parameters", asSent(storageClass, "parameters"), FIELD_IMMUTABLE);
      }
      for (const name of ["provisioner", "reclaimPolicy", "volumeBindingMode"] as const) {
        immutable(name, storageClass[name], old[name], errors);
      }
    },
  },
});

function validate(storageClass: StorageClass, errors: FieldErrors): void {
  const { provisioner, parameters = {} } = storageClass;
  validateProvisioner(provisioner, "provisioner", errors);
  validateParameters(parameters, errors);
  optionalOneOf(
    "reclaimPolicy",
    storageClass.reclaimPolicy || undefined,
    ["Delete", "Retain"],
    errors,
  );
  if (storageClass.volumeBindingMode === undefined) errors.required("volumeBindingMode");
  optionalOneOf(
    "volumeBindingMode",
    storageClass.volumeBindingMode,
    ["Immediate", "WaitForFirstConsumer"],
    errors,
  );
  validateTopologies(storageClass.allowedTopologies ?? [], errors);
}

type Topology = NonNullable<StorageClass["allowedTopologies"]>[number];

/**
 * Validates the allowed topologies. A label may occur only once in a term, and no two terms may
 * allow the same values, in whatever order.
 */
function validateTopologies(terms: readonly Topology[], errors: FieldErrors): void {
  const seen = new Set<string>();
  terms.forEach((term, index) => {
    const at = `allowedTopologies[${index}].matchLabelExpressions`;
    const keys = new Set<string>();
    (term.matchLabelExpressions ?? []).forEach(({ key = "", values = [] }, i) => {
      if (values.length === 0) errors.required(`${at}[${i}].values`);
      const repeated = repeatedIndexes(values);
      values.forEach((value, j) => {
        if (repeated.has(j)) errors.duplicate(`${at}[${i}].values[${j}]`, value);
      });
      errors.invalidEach(`${at}[${i}].key`, key, qualifiedNameErrors(key));
      if (keys.has(key)) errors.duplicate(`${at}[${i}].key`, key);
      keys.add(key);
    });
    const allowed = allowedBy(term);
    if (keys.size === 0 || seen.has(allowed)) errors.duplicate(at, "");
    seen.add(allowed);
  });
}

/** Returns a key that is equal for all terms that allow the same values. */
function allowedBy({ matchLabelExpressions = [] }: Topology): string {
  const values = new Map(
    matchLabelExpressions.map(({ key = "", values = [] }) => [key, [...new Set(values)].sort()]),
  );
  return JSON.stringify([...values].sort(([a], [b]) => (a < b ? -1 : 1)));
}
