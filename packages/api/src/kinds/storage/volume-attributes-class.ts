import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import { jsonEqual } from "../../json-equal.ts";
import { validateParameters, validateProvisioner } from "./parameters.ts";
import { VolumeAttributesClasses } from "./types.ts";

/** A class of properties that a volume can get while it is in use, such as its speed (KEP-3751). */
export const volumeAttributesClasses = defineResource(VolumeAttributesClasses, {
  shortNames: ["vac"],
  table: [nameColumn(), column("DriverName", ({ driverName }) => driverName ?? ""), ageColumn()],
  strategy: {
    checksUpdateFirst: true,
    validate({ driverName, parameters = {} }, errors) {
      validateProvisioner(driverName, "driverName", errors);
      validateParameters(parameters, errors);
      if (Object.keys(parameters).length === 0) {
        errors.required("parameters", "must contain at least one key/value pair");
      }
    },
    validateUpdate(next, old, errors) {
      for (const name of ["driverName", "parameters"] as const) {
        if (!jsonEqual(next[name], old[name])) {
          errors.forbidden(name, `updates to ${name} are forbidden.`);
        }
      }
    },
  },
});
