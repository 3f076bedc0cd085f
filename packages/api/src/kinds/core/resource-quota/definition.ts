import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
} from "../../../define.ts";
import { compareQuantity, parseQuantity } from "../../../quantity.ts";
import { type ResourceQuota, ResourceQuotas } from "../types.ts";
import { validateQuota, validateQuotaStatus, validateQuotaUpdate } from "./validation.ts";

export const resourceQuotas = defineResource(ResourceQuotas, {
  shortNames: ["quota"],
  subresources: [
    statusSubresource<ResourceQuota>("ResourceQuota", { validateUpdate: validateQuotaStatus }),
  ],
  table: [
    nameColumn(),
    column("Request", (quota) => usage(quota, { limits: false })),
    column("Limit", (quota) => usage(quota, { limits: true })),
    ageColumn(),
  ],
  strategy: {
    validate: validateQuota,
    validateUpdate: validateQuotaUpdate,
    warnings: (quota, old) => (old ? [] : warnings(quota)),
  },
});

/**
 * Warns about a quota that allows more requests than limits, since no pod can request more than its
 * limit.
 */
function warnings({ spec }: ResourceQuota): string[] {
  const hard = spec?.hard ?? {};
  const warnings: string[] = [];
  for (const resource of ["cpu", "memory", "ephemeral-storage"]) {
    const isShort = resource !== "ephemeral-storage" && hard[`requests.${resource}`] === undefined;
    const name = isShort ? resource : `requests.${resource}`;
    const request = hard[name];
    const limit = hard[`limits.${resource}`];
    if (request && limit && compareQuantity(parseQuantity(request), parseQuantity(limit)) > 0) {
      warnings.push(
        `ResourceQuota ${name} (${request}) should be less than limits.${resource} (${limit})`,
      );
    }
  }
  return warnings;
}

/**
 * Shows the usage, such as "pods: 1/10, requests.cpu: 100m/1". Limits have a column of their own.
 */
function usage({ status }: ResourceQuota, { limits }: { limits: boolean }): string {
  return Object.keys(status?.hard ?? {})
    .filter((name) => name.startsWith("limits.") === limits)
    .sort()
    .map((name) => `${name}: ${status?.used?.[name] ?? "0"}/${status?.hard?.[name]}`)
    .join(", ");
}
