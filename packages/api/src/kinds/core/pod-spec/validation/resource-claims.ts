import { beforeFirst } from "@flotilla/base";
import type { FieldErrors } from "../../../../field-error.ts";
import { internalForm } from "../../../../internal/form.ts";
import { dns1123LabelErrors, dns1123SubdomainErrors } from "../../../../names.ts";
import type { Container, PodSpec } from "../../types.ts";

/** Validates the pod's resource claims and returns their names. */
export function validateResourceClaims(
  claims: NonNullable<PodSpec["resourceClaims"]>,
  isMirror: boolean,
  field: string,
  errors: FieldErrors,
): Set<string> {
  const names = new Set<string>();

  claims.forEach((claim, index) => {
    const at = `${field}[${index}]`;
    const { name, resourceClaimName: claimName, resourceClaimTemplateName: template } = claim;
    if (isMirror) {
      names.add(name);
      errors.forbidden("[]", "static pods do not support resource claims");
      return;
    }

    if (!name) {
      errors.required(`${at}.name`);
    } else if (names.has(name)) {
      errors.duplicate(`${at}.name`, name);
    } else {
      errors.invalidEach(`${at}.name`, name, dns1123LabelErrors(name));
    }
    if (name) names.add(name);

    if (claimName !== undefined && template !== undefined) {
      errors.invalid(
        at,
        internalForm("core/v1.PodResourceClaim", claim),
        "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified",
      );
    } else if (claimName === undefined && template === undefined) {
      errors.invalid(
        at,
        internalForm("core/v1.PodResourceClaim", claim),
        "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`",
      );
    }

    if (claimName !== undefined) {
      errors.invalidEach(`${at}.resourceClaimName`, claimName, dns1123SubdomainErrors(claimName));
    }
    if (template !== undefined) {
      errors.invalidEach(
        `${at}.resourceClaimTemplateName`,
        template,
        dns1123SubdomainErrors(template),
      );
    }
  });

  return names;
}

type UsedClaims = NonNullable<NonNullable<Container["resources"]>["claims"]>;

/**
 * Checks that a container only uses claims of its pod, and none of them twice. It can use a whole
 * claim, or only some of the claim's requests, but not both.
 */
export function validateUsedClaims(
  used: UsedClaims,
  known: ReadonlySet<string>,
  field: string,
  errors: FieldErrors,
): void {
  const seen = new Set<string>();
  /** How many of the keys in `seen` begin with each name. */
  const counts = new Map<string, number>();

  for (const [index, { name, request }] of used.entries()) {
    const at = `${field}[${index}]`;
    if (!name) {
      errors.required(at);
      continue;
    }

    const key = request ? `${name}/${request}` : name;
    if (seen.has(name)) {
      errors.duplicate(at, name);
    } else {
      if (request) errors.invalidEach(`${at}.request`, request, dns1123LabelErrors(request));
      if (seen.has(key)) {
        errors.duplicate(at, key);
      } else if (!request) {
        for (let left = counts.get(name) ?? 0; left > 0; left--) errors.duplicate(at, name);
      }
      const claim = beforeFirst(key, "/");
      if (!seen.has(key)) counts.set(claim, (counts.get(claim) ?? 0) + 1);
      seen.add(key);
    }

    if (!known.has(name)) {
      const names =
        known.size === 0
          ? " which is empty"
          : `: ${errors.isFull ? "" : [...known].sort().join(", ")}`;
      errors.notFound(at, name, `must be one of the names in pod.spec.resourceClaims${names}`);
    }
  }
}
