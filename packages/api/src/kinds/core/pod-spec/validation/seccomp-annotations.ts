/**
 * Validates the annotations that set seccomp profiles before Kubernetes 1.19 added a field
 * (KEP-135).
 */
import type { FieldErrors } from "../../../../field-error.ts";
import { descendingPath } from "./paths.ts";

export const SECCOMP_OF_POD = "seccomp.security.alpha.kubernetes.io/pod";
export const SECCOMP_CONTAINER_PREFIX = "container.seccomp.security.alpha.kubernetes.io/";
const LOCALHOST = "localhost/";
const PROFILES = ["runtime/default", "docker/default", "unconfined"];

/**
 * Validates the seccomp profiles in the annotations for a pod and its containers.
 * @param fieldPath path of the annotations
 */
export function validateSeccompAnnotations(
  annotations: Readonly<Record<string, string>>,
  fieldPath: string,
  errors: FieldErrors,
): void {
  const containers = Object.keys(annotations).filter((key) =>
    key.startsWith(SECCOMP_CONTAINER_PREFIX),
  );
  for (const key of [SECCOMP_OF_POD, ...containers]) {
    const profile = annotations[key];
    if (profile === undefined) continue;
    if (profile.startsWith(LOCALHOST)) {
      descendingPath(profile.slice(LOCALHOST.length), `${fieldPath}.${key}`, errors);
    } else if (!PROFILES.includes(profile)) {
      errors.invalid(`${fieldPath}.${key}`, profile, "must be a valid seccomp profile");
    }
  }
}
