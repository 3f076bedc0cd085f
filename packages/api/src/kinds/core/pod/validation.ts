/** Validates pods beyond their spec, above all which fields may change after creation. */

import type { FieldErrors } from "../../../field-error.ts";
import { internalDifference } from "../../../internal/form.ts";
import { cloneJson, jsonEqual } from "../../../json-equal.ts";
import { copyAsSent } from "../../../schema/as-sent.ts";
import { getStruct } from "../../../schema/schema.ts";
import { semanticEqual } from "../../../schema/semantic-equal.ts";
import { dropUnset } from "../../../schema/unset.ts";
import type { Int64 } from "../../../types.ts";
import { firstByName } from "../../../validation/repeats.ts";
import { validateAppArmorUpdate } from "../pod-spec/app-armor.ts";
import {
  MIRROR_ANNOTATION,
  validatePodAnnotations,
  validateProfilesAgree,
} from "../pod-spec/validation/annotations.ts";
import { validateImage } from "../pod-spec/validation/container.ts";
import { validatePodSpec } from "../pod-spec/validation/index.ts";
import { podTemplateWarnings } from "../pod-spec/warnings/index.ts";
import type { Container, Pod, PodSpec } from "../types.ts";
import { nameWarnings } from "../workload/name-warnings.ts";
import { maskGated, validateGatesUpdate } from "./gated-update.ts";
import { isMirrorPod } from "./state.ts";

const MAX_INT32 = 2_147_483_647;
const MUTABLE_TEXT =
  "pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)";

export function validatePod(pod: Pod, errors: FieldErrors): void {
  const spec = pod.spec ?? { containers: [] };
  validatePodAnnotations(pod.metadata.annotations ?? {}, "metadata.annotations", spec, errors);
  validatePodSpec(spec, "spec", errors, pod.metadata);
  if (!spec.serviceAccountName) forbidAccountTokens(spec, errors);
}

/**
 * Rejects projected service account tokens, for a pod without a service account. Templates may have
 * such volumes, because admission sets each pod's service account later.
 */
function forbidAccountTokens({ volumes = [] }: PodSpec, errors: FieldErrors): void {
  volumes.forEach(({ projected }, index) => {
    (projected?.sources ?? []).forEach(({ serviceAccountToken }, at) => {
      const field = `spec.volumes[${index}].projected.sources[${at}].serviceAccountToken`;
      if (serviceAccountToken) {
        errors.forbidden(field, "must not be specified when serviceAccountName is not set");
      }
    });
  });
}

/**
 * Validates rules that apply only on create. Stored pods may violate them, for example with
 * whitespace around an image name.
 */
export function validatePodCreate({ metadata, spec }: Pod, errors: FieldErrors): void {
  for (const list of ["containers", "initContainers"] as const) validateImages(spec, list, errors);
  if (spec?.ephemeralContainers?.length) {
    errors.forbidden("spec.ephemeralContainers", "cannot be set on create");
  }
  if (spec?.nodeName && spec.schedulingGates?.length) {
    errors.forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared");
  }
  if (spec) validateProfilesAgree(metadata.annotations ?? {}, spec, "spec", errors);
}

function validateImages(
  spec: PodSpec | undefined,
  list: "containers" | "initContainers",
  errors: FieldErrors,
): void {
  for (const [index, container] of (spec?.[list] ?? []).entries()) {
    validateImage(container, `spec.${list}[${index}]`, errors);
  }
}

export function validatePodUpdate(pod: Pod, old: Pod, errors: FieldErrors): void {
  const spec = pod.spec;
  const before = old.spec;
  validateFixedAnnotations(pod, old, errors);
  for (const list of ["containers", "initContainers"] as const) {
    if ((spec[list] ?? []).length !== (before[list] ?? []).length) {
      return errors.forbidden(`spec.${list}`, "pod updates may not add or remove containers");
    }
    validateImages(spec, list, errors);
  }
  if (!validateDeadline(spec.activeDeadlineSeconds, before.activeDeadlineSeconds, errors)) return;
  validateTolerationsUpdate(spec, before, errors);
  const masked = maskMutable(spec, before);
  validateGatesUpdate(spec, before, errors);
  if ((before.schedulingGates ?? []).length > 0) maskGated(masked, spec, before, errors);
  if (
    !jsonEqual(masked, before) &&
    !semanticEqual("core/v1.PodSpec", withoutEmpties(masked), before)
  ) {
    errors.forbidden(
      "spec",
      `${MUTABLE_TEXT}\n${internalDifference("core/v1.PodSpec", before, masked)}`,
    );
  }
}

/**
 * Returns a copy of a spec without its empty fields. Clients may send empty lists, which upstream's
 * comparison treats as equal to missing ones.
 */
function withoutEmpties(spec: PodSpec): PodSpec {
  const copy = cloneJson(spec);
  dropUnset(getStruct("core/v1.PodSpec"), copy as Record<string, unknown>);
  return copy;
}

function validateFixedAnnotations(pod: Pod, old: Pod, errors: FieldErrors): void {
  const annotations = pod.metadata.annotations ?? {};
  const before = old.metadata.annotations ?? {};
  validateAppArmorUpdate(annotations, before, errors);
  if (annotations[MIRROR_ANNOTATION] === before[MIRROR_ANNOTATION]) return;
  const what = before[MIRROR_ANNOTATION] === undefined ? "add" : "remove or update";
  errors.forbidden(
    `metadata.annotations[${MIRROR_ANNOTATION}]`,
    `may not ${what} mirror pod annotation`,
  );
}

/**
 * Validates a pod's annotations if they have changed. An update of the status may change
 * annotations, too, so it must follow their rules.
 */
export function validateAnnotationsUpdate(pod: Pod, old: Pod, errors: FieldErrors): void {
  if (jsonEqual(pod.metadata.annotations, old.metadata.annotations)) return;
  validateFixedAnnotations(pod, old, errors);
  validatePodAnnotations(pod.metadata.annotations ?? {}, "metadata.annotations", pod.spec, errors);
}

/** Returns false if the deadline is invalid, in which case upstream stops validating. */
function validateDeadline(
  deadline: Int64 | undefined,
  before: Int64 | undefined,
  errors: FieldErrors,
): boolean {
  const field = "spec.activeDeadlineSeconds";
  if (deadline === undefined) {
    if (before !== undefined) {
      errors.invalid(field, undefined, "must not update from a positive integer to nil value");
    }
    return true;
  }
  if (deadline < 0 || deadline > MAX_INT32) {
    errors.invalid(field, deadline, `must be between 0 and ${MAX_INT32}, inclusive`);
  } else if (before !== undefined && before < deadline) {
    errors.invalid(field, deadline, "must be less than or equal to previous value");
  } else {
    return true;
  }
  return false;
}

/**
 * Returns the new spec with the old values in all mutable fields. If it differs from the old spec,
 * an immutable field was changed.
 */
function maskMutable(spec: PodSpec, before: PodSpec): PodSpec {
  const masked = Object.assign(copyAsSent(spec), {
    containers: restoreImages(spec.containers, before.containers),
    activeDeadlineSeconds: before.activeDeadlineSeconds,
    tolerations: before.tolerations,
    schedulingGates: before.schedulingGates,
  });
  if (spec.initContainers) {
    masked.initContainers = restoreImages(spec.initContainers, before.initContainers ?? []);
  }
  if ((before.terminationGracePeriodSeconds ?? 0) < 0 && spec.terminationGracePeriodSeconds === 1) {
    masked.terminationGracePeriodSeconds = before.terminationGracePeriodSeconds;
  }
  return masked;
}

function restoreImages(
  containers: readonly Container[],
  before: readonly Container[],
): Container[] {
  return containers.map((container, index) =>
    Object.assign(copyAsSent(container), { image: before[index]?.image }),
  );
}

function validateTolerationsUpdate(spec: PodSpec, before: PodSpec, errors: FieldErrors): void {
  const existing = new Set(spec.tolerations?.map(withoutSeconds));
  const kept = (before.tolerations ?? []).every((known) => existing.has(withoutSeconds(known)));
  if (!kept) {
    errors.forbidden(
      "spec.tolerations",
      "existing toleration can not be modified except its tolerationSeconds",
    );
  }
}

function withoutSeconds({
  key,
  operator,
  value,
  effect,
}: NonNullable<PodSpec["tolerations"]>[number]): string {
  return JSON.stringify([key, operator, value, effect]);
}

export function validateEphemeralUpdate(pod: Pod, old: Pod, errors: FieldErrors): void {
  if (isMirrorPod(old)) {
    return errors.forbidden("[]", "static pods do not support ephemeral containers");
  }
  validatePod(pod, errors);
  const added = firstByName(pod.spec?.ephemeralContainers);
  (old.spec?.ephemeralContainers ?? []).forEach((container) => {
    const now = added.get(container.name);
    const what = `existing ephemeral containers ${JSON.stringify(container.name)}`;
    if (now === undefined) {
      errors.forbidden("spec.ephemeralContainers", `${what} may not be removed\n`);
    } else if (!jsonEqual(now, container)) {
      const difference = internalDifference("core/v1.EphemeralContainer", container, now);
      errors.forbidden("spec.ephemeralContainers", `${what} may not be changed\n${difference}`);
    }
  });
}

/**
 * Returns warnings for a new pod. Updates get none, since they mostly come from controllers and
 * kubelets.
 */
export function podWarnings(pod: Pod, old?: Pod): string[] {
  if (old) return [];
  const why =
    "this is used in the Pod's hostname, which can result in surprising behavior; a DNS label is recommended";
  return [...nameWarnings(pod, why), ...podTemplateWarnings(pod, "")];
}
