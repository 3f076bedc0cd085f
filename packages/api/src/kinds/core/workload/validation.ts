/**
 * Validation shared by all workloads: the selector must match the template, and the status counts
 * must be consistent.
 */
import type { FieldErrors } from "../../../field-error.ts";
import { asSent } from "../../../schema/as-sent.ts";
import { matchesLabelSelector } from "../../../selectors.ts";
import type { LabelSelector } from "../../../types.ts";
import {
  isEmptySelector,
  isUsableSelector,
  nonNegative,
  validateLabelSelector,
} from "../../../validation/common.ts";
import { validatePodTemplate } from "../pod-spec/validation/index.ts";
import type { PodTemplateSpec } from "../types.ts";

interface WorkloadSpec {
  replicas?: number;
  selector?: LabelSelector;
  template?: PodTemplateSpec;
}

/**
 * Validates the selector and the template of Deployments, ReplicaSets and StatefulSets.
 * @param kind name of the kind in upstream's messages about selectors
 * @param owner its name in the messages about templates
 */
export function validateSelectorAndTemplate(
  kind: string,
  owner: string,
  spec: WorkloadSpec,
  errors: FieldErrors,
): void {
  const { selector, template } = spec;
  if (!selector) {
    errors.required("spec.selector");
  } else {
    validateLabelSelector(selector, "spec.selector", errors);
    if (isEmptySelector(selector)) {
      errors.invalid("spec.selector", selector, `empty selector is invalid for ${kind}`);
    }
  }
  if (selector && !isUsableSelector(selector)) {
    if (kind !== "statefulset") {
      return errors.invalid("spec.selector", selector, "invalid label selector");
    }
    errors.invalid("spec.selector", selector, "");
    return validateRestarts(owner, template, errors);
  }
  if (!selector || !isEmptySelector(selector)) requireMatch(selector, template, errors);
  validateWorkloadTemplate(owner, spec, errors);
}

/** Checks that the selector matches the template's labels. A missing selector matches nothing. */
export function requireMatch(
  selector: LabelSelector | undefined,
  template: PodTemplateSpec | undefined,
  errors: FieldErrors,
): void {
  if (selector && matchesLabelSelector(selector, template?.metadata?.labels ?? {})) return;
  errors.invalid(
    "spec.template.metadata.labels",
    asSent(template?.metadata, "labels"),
    "`selector` does not match template `labels`",
  );
}

/** Validates a template whose restartPolicy must be Always. */
export function validateWorkloadTemplate(
  owner: string,
  { template }: WorkloadSpec,
  errors: FieldErrors,
): void {
  validatePodTemplate(template, "spec.template", errors);
  validateRestarts(owner, template, errors);
}

function validateRestarts(
  owner: string,
  template: PodTemplateSpec | undefined,
  errors: FieldErrors,
): void {
  const { restartPolicy, activeDeadlineSeconds } = template?.spec ?? {};
  if (restartPolicy && restartPolicy !== "Always") {
    errors.notSupported("spec.template.spec.restartPolicy", restartPolicy, ["Always"]);
  }
  if (activeDeadlineSeconds !== undefined) {
    errors.forbidden(
      "spec.template.spec.activeDeadlineSeconds",
      `activeDeadlineSeconds in ${owner} is not Supported`,
    );
  }
}

type Counts = { readonly [name: string]: unknown } | undefined;
const numberIn = (status: Counts, name: string): number =>
  (status?.[name] as number | undefined) ?? 0;

/** Checks that none of these counts is negative. Errors come in the order of `names`. */
export function nonNegativeCounts(
  status: Counts,
  names: readonly string[],
  errors: FieldErrors,
): void {
  for (const name of names) {
    nonNegative(`status.${name}`, status?.[name] as number | undefined, errors);
  }
}

/**
 * Adds these counts as 0 if they are missing: upstream always writes them, and clients rely on it.
 */
export function withCounts<S extends object>(status: S | undefined, names: readonly string[]): S {
  const counts = (status ?? {}) as Record<string, unknown>;
  for (const name of names) counts[name] ??= 0;
  return counts as S;
}

/** Checks that none of these counts exceeds status.replicas. */
export function atMostReplicas(
  status: Counts,
  names: readonly string[],
  errors: FieldErrors,
): void {
  for (const name of names) {
    const count = numberIn(status, name);
    if (count > numberIn(status, "replicas")) {
      errors.invalid(`status.${name}`, count, "cannot be greater than status.replicas");
    }
  }
}

export function availableAtMostReady(status: Counts, text: string, errors: FieldErrors): void {
  const available = numberIn(status, "availableReplicas");
  if (available > numberIn(status, "readyReplicas")) {
    errors.invalid("status.availableReplicas", available, text);
  }
}

/** Checks that status.collisionCount hasn't decreased. */
export function notDecremented(status: Counts, before: Counts, errors: FieldErrors): void {
  if (before?.["collisionCount"] === undefined) return;
  const count = numberIn(status, "collisionCount");
  if (status?.["collisionCount"] === undefined || count < numberIn(before, "collisionCount")) {
    errors.invalid("status.collisionCount", count, "cannot be decremented");
  }
}

const REPLICA_COUNTS = [
  "replicas",
  "fullyLabeledReplicas",
  "readyReplicas",
  "availableReplicas",
  "observedGeneration",
  "terminatingReplicas",
];

/** Validates the counts in the status of ReplicaSets and ReplicationControllers. */
export function validateReplicaStatus({ status }: { status?: object }, errors: FieldErrors): void {
  const counts = status as Counts;
  nonNegativeCounts(counts, REPLICA_COUNTS, errors);
  atMostReplicas(counts, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"], errors);
  availableAtMostReady(counts, "cannot be greater than readyReplicas", errors);
}
