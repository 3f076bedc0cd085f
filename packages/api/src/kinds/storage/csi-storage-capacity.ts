import { defineResource } from "../../define.ts";
import { dns1123SubdomainErrors } from "../../names.ts";
import { parseQuantity } from "../../quantity.ts";
import { immutable, NON_NEGATIVE, validateLabelSelector } from "../../validation/common.ts";
import { namedOldLabelWarnings, oldLabelWarnings } from "../../validation/old-node-labels.ts";
import { CSIStorageCapacities } from "./types.ts";

export const csiStorageCapacities = defineResource(CSIStorageCapacities, {
  strategy: {
    allowUnconditionalUpdate: false,
    validate(object, errors) {
      const { storageClassName: name = "", capacity } = object;
      validateLabelSelector(object.nodeTopology, "nodeTopology", errors);
      errors.invalidEach("storageClassName", name, dns1123SubdomainErrors(name));
      if (capacity !== undefined && parseQuantity(capacity).nanos < 0n) {
        errors.invalid("capacity", capacity, NON_NEGATIVE);
      }
    },
    validateUpdate(object, old, errors) {
      immutable("nodeTopology", object.nodeTopology, old.nodeTopology, errors);
      immutable("storageClassName", object.storageClassName, old.storageClassName, errors);
    },
    warnings: ({ nodeTopology: { matchExpressions = [], matchLabels = {} } = {} }) => [
      ...matchExpressions.flatMap(({ key }, index) =>
        namedOldLabelWarnings(`nodeTopology.matchExpressions[${index}].key`, key),
      ),
      ...Object.keys(matchLabels).flatMap((key) =>
        oldLabelWarnings(`nodeTopology.matchLabels.${key}`, key),
      ),
    ],
  },
});
