import { defineResource } from "../../define.ts";
import { bindingColumns } from "./policy-columns.ts";
import { reservedNameWarnings } from "./reserved-names.ts";
import { defaultMatchResources } from "./rules.ts";
import {
  type ValidatingAdmissionPolicyBinding,
  ValidatingAdmissionPolicyBindings,
} from "./types.ts";
import { validateValidatingPolicyBinding } from "./validating-policy-validation.ts";

export const validatingAdmissionPolicyBindings = defineResource<ValidatingAdmissionPolicyBinding>(
  ValidatingAdmissionPolicyBindings,
  {
    categories: ["api-extensions"],
    table: bindingColumns,
    defaults({ spec }) {
      if (spec?.matchResources) defaultMatchResources(spec.matchResources);
    },
    strategy: {
      tracksGeneration: true,
      allowUnconditionalUpdate: false,
      warnings: reservedNameWarnings,
      validate: validateValidatingPolicyBinding,
    },
  },
);
