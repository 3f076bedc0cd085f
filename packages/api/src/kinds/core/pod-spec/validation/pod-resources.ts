/** Validates pod-level resources (KEP-2837). The containers' resources must fit within them. */
import type { FieldErrors } from "../../../../field-error.ts";
import { compareQuantity, parseQuantity } from "../../../../quantity.ts";
import { isSent } from "../../../../schema/as-sent.ts";
import type { PodSpec } from "../../types.ts";
import { containerResources, isPodLevelResource } from "../resources.ts";
import { validateUsedClaims } from "./resource-claims.ts";
import { validateRequirements, validateResourceName } from "./resources.ts";

const isMore = (a: string, b: string): boolean =>
  compareQuantity(parseQuantity(a), parseQuantity(b)) > 0;

function podResource(name: string, field: string, errors: FieldErrors): void {
  if (validateResourceName(name, field, errors) && !isPodLevelResource(name)) {
    errors.notSupported(field, name, ["cpu", "hugepages-", "memory"]);
  }
}

export function validatePodResources(spec: PodSpec, field: string, errors: FieldErrors): void {
  const { claims, requests = {}, limits = {} } = spec.resources ?? {};
  if (spec.os?.name === "windows") {
    return errors.forbidden(field, "may not be set for a windows pod");
  }
  if (isSent(spec.resources, "claims")) {
    errors.forbidden(`${field}.claims`, "claims may not be set for Resources at pod-level");
  }

  validateRequirements({ requests, limits }, field, errors, podResource);
  if (claims) {
    validateUsedClaims(
      claims,
      new Set(spec.resourceClaims?.map(({ name }) => name).filter(Boolean)),
      `${field}.claims`,
      errors,
    );
  }

  for (const [name, sum] of Object.entries(containerResources(spec, "requests"))) {
    const podLevel = requests[name];
    if (podLevel === undefined || !isMore(sum, podLevel)) continue;
    errors.invalid(
      `${field}.requests[${name}]`,
      podLevel,
      `must be greater than or equal to aggregate container requests of ${sum}`,
    );
  }

  for (const [name, sum] of Object.entries(containerResources(spec, "limits"))) {
    const podLevel = limits[name];
    if (podLevel === undefined || !name.startsWith("hugepages-") || !isMore(sum, podLevel)) {
      continue;
    }
    errors.invalid(
      `${field}.limits[${name}]`,
      podLevel,
      `must be greater than or equal to aggregate container limits of ${sum}`,
    );
  }

  (spec.containers ?? []).forEach(({ resources }, index) => {
    for (const [name, limit] of Object.entries(resources?.limits ?? {})) {
      const podLevel = limits[name];
      if (podLevel === undefined || !isMore(limit, podLevel)) continue;
      // Upstream's path has the containers below the pod's resources.
      errors.invalid(
        `${field}.containers[${index}][${name}].limits`,
        limit,
        `must be less than or equal to pod limits of ${podLevel}`,
      );
    }
  });
}
