/** The annotations that set AppArmor profiles before Kubernetes 1.30 added a field (KEP-24). */
import type { FieldErrors } from "../../../field-error.ts";
import { jsonEqual } from "../../../json-equal.ts";
import type { Container, PodSpec } from "../types.ts";

export const APP_ARMOR_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
const LOCALHOST = "localhost/";
const LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;

type Annotations = Readonly<Record<string, string>>;
type Profile = NonNullable<NonNullable<Container["securityContext"]>["appArmorProfile"]>;

/** Returns the profile that an annotation means, or undefined if it has no valid value. */
function parseProfile(value: string): Profile | undefined {
  if (value === "unconfined") return { type: "Unconfined" };
  if (value === "runtime/default") return { type: "RuntimeDefault" };
  const path = value.startsWith(LOCALHOST) ? value.slice(LOCALHOST.length) : "";
  return path === "" || path !== path.trim()
    ? undefined
    : { type: "Localhost", localhostProfile: path };
}

/**
 * Returns whether a container's profile is set only by annotation, which calls for a deprecation
 * warning.
 */
function isOutdated(value: string, container: Container, spec: PodSpec): boolean {
  if (container.securityContext?.appArmorProfile) return false;
  const profile = parseProfile(value);
  return profile === undefined || !jsonEqual(profile, spec.securityContext?.appArmorProfile);
}

/**
 * Warns if a container's annotation should be replaced by the field.
 * @param root path of the template with a trailing dot, or ""
 */
export function appArmorWarnings(
  container: Container,
  spec: PodSpec,
  annotations: Annotations,
  root: string,
): string[] {
  const key = APP_ARMOR_PREFIX + container.name;
  if (annotations[key] === undefined || !isOutdated(annotations[key], container, spec)) return [];
  return [
    `${root}metadata.annotations[${key}]: deprecated since v1.30; use the "appArmorProfile" field instead`,
  ];
}

export const listContainers = (spec: PodSpec): Container[] =>
  LISTS.flatMap((list) => spec[list] ?? []);

/**
 * Copies the profiles from a new pod's annotations to the fields, since kubelets read only the
 * fields.
 */
export function applyAppArmorAnnotations(spec: PodSpec, annotations: Annotations): void {
  if (spec.os?.name === "windows") return;
  for (const container of listContainers(spec)) {
    const value = annotations[APP_ARMOR_PREFIX + container.name];
    const profile = value === undefined ? undefined : parseProfile(value);
    if (value !== undefined && profile && isOutdated(value, container, spec)) {
      container.securityContext = { ...container.securityContext, appArmorProfile: profile };
    }
  }
}

/**
 * Validates the annotations of a pod or a template.
 * @param fieldPath path of the annotations
 */
export function validateAppArmorAnnotations(
  annotations: Annotations,
  fieldPath: string,
  spec: PodSpec,
  errors: FieldErrors,
): void {
  const entries = Object.entries(annotations).filter(([key]) => key.startsWith(APP_ARMOR_PREFIX));
  if (entries.length === 0) return;
  const names = new Set(listContainers(spec).map(({ name }) => name));
  for (const [key, value] of entries) {
    const name = key.slice(APP_ARMOR_PREFIX.length);
    if (!names.has(name)) errors.invalid(`${fieldPath}[${key}]`, name, "container not found");
    if (
      value !== "" &&
      value !== "runtime/default" &&
      value !== "unconfined" &&
      !value.startsWith(LOCALHOST)
    ) {
      errors.invalid(
        `${fieldPath}[${key}]`,
        value,
        `invalid AppArmor profile name: ${JSON.stringify(value)}`,
      );
    }
  }
}

/**
 * Checks that an update doesn't change a pod's AppArmor annotations. They are immutable, like the
 * corresponding fields.
 */
export function validateAppArmorUpdate(
  annotations: Annotations,
  before: Annotations,
  errors: FieldErrors,
): void {
  for (const key of new Set([...Object.keys(before), ...Object.keys(annotations)])) {
    if (!key.startsWith(APP_ARMOR_PREFIX) || annotations[key] === before[key]) continue;
    const what = before[key] === undefined ? "add" : "remove or update";
    errors.forbidden(`metadata.annotations[${key}]`, `may not ${what} AppArmor annotations`);
  }
}
