/**
 * Validates ephemeral containers, which join a running pod (KEP-277). They can't have ports, probes
 * or resources of their own.
 */
import type { FieldErrors } from "../../../../field-error.ts";
import { isSent } from "../../../../schema/as-sent.ts";
import type { EphemeralContainer } from "../../types.ts";

const FORBIDDEN_FIELDS = [
  "ports",
  "resources",
  "resizePolicy",
  "restartPolicy",
  "restartPolicyRules",
  "livenessProbe",
  "readinessProbe",
  "startupProbe",
  "lifecycle",
] as const;
const RESOURCE_LISTS = ["limits", "requests", "claims"];

export function validateEphemeralFields(
  container: EphemeralContainer,
  targets: ReadonlySet<string>,
  field: string,
  errors: FieldErrors,
): void {
  const target = container.targetContainerName;
  if (target && !targets.has(target)) errors.notFound(`${field}.targetContainerName`, target);
  for (const name of FORBIDDEN_FIELDS) {
    // Even an empty list counts. Only `resources` is there in each container.
    const given =
      name === "resources"
        ? RESOURCE_LISTS.some((list) => isSent(container.resources, list))
        : isSent(container, name);
    if (given) errors.forbidden(`${field}.${name}`, "cannot be set for an Ephemeral Container");
  }
  (container.volumeMounts ?? []).forEach(({ subPath, subPathExpr }, index) => {
    if (subPath) {
      errors.forbidden(
        `${field}.volumeMounts[${index}].subPath`,
        "cannot be set for an Ephemeral Container",
      );
    }
    if (subPathExpr) {
      errors.forbidden(
        `${field}.volumeMounts[${index}].subPathExpr`,
        "cannot be set for an Ephemeral Container",
      );
    }
  });
}
