import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import type { FieldErrors } from "../../field-error.ts";
import { internalForm } from "../../internal/form.ts";
import { jsonEqual } from "../../json-equal.ts";
import { byteLength, qualifiedNameErrors } from "../../names.ts";
import { FIELD_IMMUTABLE, nonNegative } from "../../validation/common.ts";
import { csiDriverName } from "../core/pod-spec/validation/volume-sources.ts";
import { type CSINode, CSINodes } from "./types.ts";

const MAX_NODE_ID_BYTES = 256;

export const csiNodes = defineResource(CSINodes, {
  table: [
    nameColumn(),
    column("Drivers", ({ spec }) => spec?.drivers?.length ?? 0, { type: "integer" }),
    ageColumn(),
  ],
  strategy: {
    allowUnconditionalUpdate: false,
    validate,
    validateUpdate({ spec }, old, errors) {
      // Drivers can be added or removed, but only their volume limit is mutable. An empty list
      // equals a missing one.
      const byName = Map.groupBy(spec?.drivers ?? [], ({ name }) => name);
      for (const { allocatable: _, ...before } of old.spec?.drivers ?? []) {
        for (const { allocatable: __, ...driver } of byName.get(before.name) ?? []) {
          if (!jsonEqual({ topologyKeys: [], ...driver }, { topologyKeys: [], ...before })) {
            errors.invalid(
              "spec.drivers",
              internalForm("storage/v1.CSINodeDriver", driver),
              FIELD_IMMUTABLE,
            );
          }
        }
      }
    },
  },
});

function validate({ spec }: CSINode, errors: FieldErrors): void {
  const names = new Set<string>();
  (spec?.drivers ?? []).forEach((driver, index) => {
    const at = `spec.drivers[${index}]`;
    csiDriverName(driver.name, `${at}.name`, errors);
    if (!driver.nodeID) {
      errors.required(`${at}.nodeID`);
    } else if (byteLength(driver.nodeID) > MAX_NODE_ID_BYTES) {
      errors.invalid(
        `${at}.nodeID`,
        driver.nodeID,
        `must be ${MAX_NODE_ID_BYTES} characters or less`,
      );
    }
    nonNegative(`${at}.allocatable.count`, driver.allocatable?.count, errors);
    if (names.has(driver.name)) errors.duplicate(`${at}.name`, driver.name);
    names.add(driver.name);
    const keys = new Set<string>();
    for (const key of driver.topologyKeys ?? []) {
      if (!key) errors.required(at);
      if (keys.has(key)) errors.duplicate(at, key);
      keys.add(key);
      errors.invalidEach(at, key, qualifiedNameErrors(key));
    }
  });
}
