import { defineResource } from "../../define.ts";
import { validateMutatingPolicyBinding } from "./mutating-policy-validation.ts";
import { bindingColumns } from "./policy-columns.ts";
import { reservedNameWarnings } from "./reserved-names.ts";
import { defaultMatchResources } from "./rules.ts";
import { type MutatingAdmissionPolicyBinding, MutatingAdmissionPolicyBindings } from "./types.ts";

export const mutatingAdmissionPolicyBindings = defineResource<MutatingAdmissionPolicyBinding>(
  MutatingAdmissionPolicyBindings,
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
      validate: validateMutatingPolicyBinding,
    },
  },
);
