import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
} from "../../../define.ts";
import { type IntOrString, isPercent } from "../../../int-or-string.ts";
import { internalForm } from "../../../internal/form.ts";
import { pathSegmentErrors } from "../../../names.ts";
import { nonNegative, optionalOneOf, validateLabelSelector } from "../../../validation/common.ts";
import { validateConditions } from "../../../validation/conditions.ts";
import { countOrPercent } from "../../../validation/int-or-percent.ts";
import { type PodDisruptionBudget, PodDisruptionBudgets } from "../types.ts";

const COUNTS = ["disruptionsAllowed", "currentHealthy", "desiredHealthy", "expectedPods"] as const;

export const podDisruptionBudgets = defineResource(PodDisruptionBudgets, {
  shortNames: ["pdb"],
  subresources: [
    statusSubresource<PodDisruptionBudget>("PodDisruptionBudget", {
      validateUpdate({ status }, _old, errors) {
        validateConditions(status?.conditions, "status.conditions", errors);
        for (const name of COUNTS) nonNegative(`status.${name}`, status?.[name], errors);
      },
    }),
  ],
  table: [
    nameColumn(),
    column("Min Available", ({ spec }) => String(spec?.minAvailable ?? "N/A")),
    column("Max Unavailable", ({ spec }) => String(spec?.maxUnavailable ?? "N/A")),
    column("Allowed Disruptions", ({ status }) => status?.disruptionsAllowed ?? 0, {
      type: "integer",
    }),
    ageColumn(),
  ],
  strategy: {
    allowUnconditionalUpdate: false,
    checksMetadata: "last",
    nameErrors: pathSegmentErrors,
    tracksGeneration: true,
    prepareForCreate(budget) {
      budget.status = {
        currentHealthy: 0,
        desiredHealthy: 0,
        disruptionsAllowed: 0,
        expectedPods: 0,
      };
    },
    validate({ spec }, errors) {
      const { minAvailable, maxUnavailable, selector, unhealthyPodEvictionPolicy } = spec ?? {};
      if (minAvailable !== undefined && maxUnavailable !== undefined) {
        errors.invalid(
          "spec",
          internalForm("policy/v1.PodDisruptionBudgetSpec", spec),
          "minAvailable and maxUnavailable cannot be both set",
        );
      }

      for (const [name, value] of Object.entries({ minAvailable, maxUnavailable }) as [
        string,
        IntOrString | undefined,
      ][]) {
        if (value === undefined) continue;
        const count = countOrPercent(`spec.${name}`, value, errors);
        if (count > 100 && isPercent(value)) {
          errors.invalid(`spec.${name}`, value, "must not be greater than 100%");
        }
      }

      validateLabelSelector(selector, "spec.selector", errors);
      optionalOneOf(
        "spec.unhealthyPodEvictionPolicy",
        unhealthyPodEvictionPolicy,
        ["AlwaysAllow", "IfHealthyBudget"],
        errors,
      );
    },
  },
});
