import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import { internalForm } from "../../internal/form.ts";
import { validateLabels } from "../../meta/validate.ts";
import { dns1123LabelErrors } from "../../names.ts";
import { immutable } from "../../validation/common.ts";
import { oldLabelWarnings } from "../../validation/old-node-labels.ts";
import { validateRequirements } from "../core/pod-spec/validation/resources.ts";
import { validateTolerations } from "../core/pod-spec/validation/tolerations.ts";
import { RuntimeClasses } from "./types.ts";

export const runtimeClasses = defineResource(RuntimeClasses, {
  table: [
    nameColumn(),
    column("Handler", (runtimeClass) => runtimeClass.handler ?? ""),
    ageColumn(),
  ],
  strategy: {
    allowCreateOnUpdate: true,
    allowUnconditionalUpdate: false,
    validate({ handler = "", overhead, scheduling }, errors) {
      if (handler === "") {
        errors.required("handler");
      } else {
        errors.invalidEach("handler", handler, dns1123LabelErrors(handler));
      }
      if (overhead?.podFixed) {
        validateRequirements({ limits: overhead.podFixed }, "overhead", errors);
      }
      validateLabels(scheduling?.nodeSelector, "scheduling.nodeSelector", errors);
      const { tolerations = [] } = scheduling ?? {};
      validateTolerations(tolerations, "scheduling.tolerations", errors);
      const seen = new Set<string>();
      tolerations.forEach((toleration, index) => {
        const { key, operator, value, effect } = toleration;
        const id = JSON.stringify([key, operator, value, effect]);
        if (seen.has(id)) {
          errors.duplicate(
            `scheduling.tolerations[${index}]`,
            internalForm("core/v1.Toleration", toleration),
          );
        }
        seen.add(id);
      });
    },
    validateUpdate: (runtimeClass, old, errors) =>
      immutable("handler", runtimeClass.handler, old.handler, errors),
    warnings: ({ scheduling }) =>
      Object.keys(scheduling?.nodeSelector ?? {}).flatMap((key) =>
        oldLabelWarnings("scheduling.nodeSelector", key),
      ),
  },
});
