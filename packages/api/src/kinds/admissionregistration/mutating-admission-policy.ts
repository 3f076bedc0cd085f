import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import { validateMutatingPolicy } from "./mutating-policy-validation.ts";
import { paramKindColumn } from "./policy-columns.ts";
import { reservedNameWarnings } from "./reserved-names.ts";
import { defaultMatchResources } from "./rules.ts";
import { MutatingAdmissionPolicies } from "./types.ts";

export const mutatingAdmissionPolicies = defineResource(MutatingAdmissionPolicies, {
  categories: ["api-extensions"],
  table: [
    nameColumn(),
    column("Mutations", ({ spec }) => spec?.mutations?.length ?? 0, { type: "integer" }),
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
    validate: validateMutatingPolicy,
  },
});
