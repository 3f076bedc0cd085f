import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusOnlySubresource,
} from "../../define.ts";
import { paramKindColumn } from "./policy-columns.ts";
import { reservedNameWarnings } from "./reserved-names.ts";
import { defaultMatchResources } from "./rules.ts";
import { ValidatingAdmissionPolicies, type ValidatingAdmissionPolicy } from "./types.ts";
import {
  validateValidatingPolicy,
  validateValidatingPolicyStatus,
} from "./validating-policy-validation.ts";

export const validatingAdmissionPolicies = defineResource(ValidatingAdmissionPolicies, {
  categories: ["api-extensions"],
  subresources: [
    statusOnlySubresource<ValidatingAdmissionPolicy>("ValidatingAdmissionPolicy", {
      validateUpdate: validateValidatingPolicyStatus,
    }),
  ],
  table: [
    nameColumn(),
    column("Validations", ({ spec }) => spec?.validations?.length ?? 0, { type: "integer" }),
    paramKindColumn,
    ageColumn(),
  ],
  defaults(policy) {
    const spec = (policy.spec ??= {});
    spec.failurePolicy ??= "Fail";
    if (spec.matchConstraints) defaultMatchResources(spec.matchConstraints);
  },
  strategy: {
    tracksGeneration: true,
    allowUnconditionalUpdate: false,
    warnings: reservedNameWarnings,
    validate: validateValidatingPolicy,
  },
});
