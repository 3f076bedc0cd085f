import type { FieldErrors, KubeObject, Pod, PodSpec, ResourceDefinition } from "@flotilla/api";
import { getTemplate, templatePath } from "../admission/pod-security/templates.ts";

/**
 * Adds the check of a server without --allow-privileged: neither pods nor pod templates may have
 * privileged containers. Other kinds are returned unchanged.
 */
export function withoutPrivileged(definition: ResourceDefinition): ResourceDefinition {
  const isPod = definition.group === "" && definition.resource === "pods";
  const template = templatePath(definition);
  if (!isPod && template === undefined) return definition;
  const { strategy } = definition;
  return {
    ...definition,
    strategy: {
      ...strategy,
      validate(object: KubeObject, errors) {
        strategy.validate?.(object, errors);
        const spec = isPod ? (object as Pod).spec : getTemplate(definition, object)?.spec;
        if (spec) rejectPrivileged(spec, isPod ? "spec" : `${template}.spec`, errors);
      },
    },
  };
}

function rejectPrivileged(spec: PodSpec, field: string, errors: FieldErrors): void {
  for (const list of ["containers", "initContainers", "ephemeralContainers"] as const) {
    for (const [index, { securityContext }] of (spec[list] ?? []).entries()) {
      if (securityContext?.privileged) {
        errors.forbidden(
          `${field}.${list}[${index}].securityContext.privileged`,
          "disallowed by cluster policy",
        );
      }
    }
  }
}
