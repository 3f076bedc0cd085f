/** Validates the annotations that have a meaning for pods, in pods and in templates. */

import type { FieldErrors } from "../../../../field-error.ts";
import { annotatedList } from "../../../../meta/annotations.ts";
import type { Container, PodSpec } from "../../types.ts";
import { APP_ARMOR_PREFIX, validateAppArmorAnnotations } from "../app-armor.ts";
import {
  SECCOMP_CONTAINER_PREFIX,
  SECCOMP_OF_POD,
  validateSeccompAnnotations,
} from "./seccomp-annotations.ts";
import { type Toleration, validateTolerations } from "./tolerations.ts";

type Annotations = Readonly<Record<string, string>>;
type Profile = NonNullable<
  NonNullable<Container["securityContext"]>["seccompProfile" | "appArmorProfile"]
>;

export const MIRROR_ANNOTATION = "kubernetes.io/config.mirror";
const DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
const TOLERATIONS = "scheduler.alpha.kubernetes.io/tolerations";
const LOCALHOST = "localhost/";

/**
 * Validates the annotations that have a meaning for pods, such as those for mirror pods,
 * tolerations and the deletion cost.
 * @param fieldPath path of the annotations
 */
export function validatePodAnnotations(
  annotations: Annotations,
  fieldPath: string,
  spec: PodSpec,
  errors: FieldErrors,
): void {
  const {
    [MIRROR_ANNOTATION]: mirrors,
    [TOLERATIONS]: tolerations,
    [DELETION_COST]: cost,
  } = annotations;

  if (mirrors !== undefined && !spec.nodeName) {
    errors.invalid(
      `${fieldPath}[${MIRROR_ANNOTATION}]`,
      mirrors,
      "must set spec.nodeName if mirror pod annotation is set",
    );
  }

  if (tolerations) {
    const list = annotatedList<Toleration>(tolerations, "Toleration", (why) =>
      errors.invalid(fieldPath, TOLERATIONS, why),
    );
    validateTolerations(list, `${fieldPath}.${TOLERATIONS}`, errors);
  }

  if (cost !== undefined && !isDeletionCost(cost)) {
    // Upstream's messages about templates leave out "metadata".
    const path = [
      ...fieldPath.split(".").filter((name) => name !== "metadata" && name !== "annotations"),
      "metadata",
      "annotations",
    ];
    errors.invalidIfNew(
      `${fieldPath}[${DELETION_COST}]`,
      cost,
      ["must be a 32bit integer"],
      [...path, DELETION_COST],
    );
  }

  validateSeccompAnnotations(annotations, fieldPath, errors);
  validateAppArmorAnnotations(annotations, fieldPath, spec, errors);
}

/**
 * Returns whether a text is a valid pod deletion cost: a 32-bit integer that doesn't begin with a
 * plus sign or a leading zero.
 */
const isDeletionCost = (text: string): boolean =>
  /^(0|-\d+|[1-9]\d*)$/.test(text) && Number(text) >= -(2 ** 31) && Number(text) < 2 ** 31;

/**
 * Checks that the old annotations for seccomp and AppArmor name the same profiles as the fields
 * that have replaced them.
 * @param field path of the spec
 */
export function validateProfilesAgree(
  annotations: Annotations,
  spec: PodSpec,
  field: string,
  errors: FieldErrors,
): void {
  const contexts = (["initContainers", "containers", "ephemeralContainers"] as const).flatMap(
    (list) =>
      (spec[list] ?? []).map(({ name, securityContext: containerContext }, index) => ({
        name,
        containerContext,
        at: `${field}.${list}[${index}].securityContext`,
      })),
  );

  const ofPod = spec.securityContext;
  compare(
    "seccomp",
    annotations[SECCOMP_OF_POD],
    ofPod?.seccompProfile,
    `${field}.securityContext.seccompProfile`,
    errors,
  );
  for (const { name, containerContext, at } of contexts) {
    compare(
      "seccomp",
      annotations[SECCOMP_CONTAINER_PREFIX + name],
      containerContext?.seccompProfile,
      `${at}.seccompProfile`,
      errors,
    );
  }

  if (spec.os?.name === "windows") return;
  for (const { name, containerContext, at } of contexts) {
    const profile = containerContext?.appArmorProfile ?? ofPod?.appArmorProfile;
    compare(
      "apparmor",
      annotations[APP_ARMOR_PREFIX + name],
      profile,
      `${at}.appArmorProfile`,
      errors,
    );
  }
}

function compare(
  kind: "seccomp" | "apparmor",
  annotation: string | undefined,
  profile: Profile | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (annotation === undefined || !profile) return;
  const fits: Record<string, boolean> = {
    Unconfined: annotation === "unconfined",
    RuntimeDefault:
      annotation === "runtime/default" || (kind === "seccomp" && annotation === "docker/default"),
    Localhost: annotation.startsWith(LOCALHOST),
  };
  // An unknown type has an error of its own.
  if (fits[profile.type] === false) {
    errors.forbidden(`${field}.type`, `${kind} type in annotation and field must match`);
  } else if (
    profile.type === "Localhost" &&
    annotation.slice(LOCALHOST.length) !== profile.localhostProfile
  ) {
    errors.forbidden(
      `${field}.localhostProfile`,
      `${kind} profile in annotation and field must match`,
    );
  }
}
