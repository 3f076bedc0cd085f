/** Validates Jobs and job templates (upstream: pkg/apis/batch/validation). */

import type { FieldErrors } from "../../../field-error.ts";
import { internalForm } from "../../../internal/form.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { isConditionTrue } from "../../../meta/conditions.ts";
import { byteLength, dns1123LabelErrors } from "../../../names.ts";
import { asSent } from "../../../schema/as-sent.ts";
import { semanticEqual } from "../../../schema/semantic-equal.ts";
import { matchesLabelSelector } from "../../../selectors.ts";
import type { KubeObject } from "../../../types.ts";
import {
  immutable,
  immutableStruct,
  isUsableSelector,
  nonNegative,
  validateDomainPath,
  validateLabelSelector,
} from "../../../validation/common.ts";
import { validatePodTemplate } from "../../core/pod-spec/validation/index.ts";
import { workloadWarnings } from "../../core/pod-spec/warnings/index.ts";
import type { Container, PodSpec } from "../../core/types.ts";
import type { Job } from "../types.ts";
import { validatePodFailurePolicy, validateSuccessPolicy } from "./policies.ts";

export type JobSpec = NonNullable<Job["spec"]>;

const MAX_INDEXED_PARALLELISM = 100_000;
const MAX_FAILED_INDEXES = 100_000;
const MAX_COMPLETIONS_SOFT = 100_000;
const MAX_PARALLELISM_ABOVE_SOFT = 10_000;
const MAX_MANAGED_BY_BYTES = 63;
const COUNTS = [
  "parallelism",
  "completions",
  "activeDeadlineSeconds",
  "backoffLimit",
  "ttlSecondsAfterFinished",
] as const;
const INDEX_COUNTS = ["backoffLimitPerIndex", "maxFailedIndexes"] as const;
/** Fields that never change, with the types of those that are structs. */
const IMMUTABLE = {
  completionMode: undefined,
  podFailurePolicy: "batch/v1.PodFailurePolicy",
  backoffLimitPerIndex: undefined,
  managedBy: undefined,
  successPolicy: "batch/v1.SuccessPolicy",
} as const;

export function validateJob(job: Job, errors: FieldErrors): void {
  const spec: Partial<JobSpec> = job.spec ?? {};
  validateGeneratedLabels(job, errors);
  validateJobSpec(spec, "spec", errors);
  if (spec.selector) {
    validateLabelSelector(spec.selector, "spec.selector", errors);
  } else {
    errors.required("spec.selector");
  }
  const usable = !spec.selector || isUsableSelector(spec.selector);
  if (usable && !matchesLabelSelector(spec.selector, spec.template?.metadata?.labels ?? {})) {
    errors.invalid(
      "spec.template.metadata.labels",
      asSent(spec.template?.metadata, "labels"),
      "`selector` does not match template `labels`",
    );
  }
  validateHostNames(job, errors);
}

/**
 * Checks that the pods of an Indexed Job get valid hostnames. A hostname is the Job's name plus the
 * index, so the last index gives the longest one.
 */
function validateHostNames({ metadata: { name = "" }, spec }: Job, errors: FieldErrors): void {
  const { completionMode, completions = 0 } = spec ?? {};
  if (completionMode !== "Indexed" || completions <= 0) return;
  const longest = `${name}-${completions - 1}`;
  if (dns1123LabelErrors(longest).length > 0) {
    errors.invalid(
      "metadata.name",
      name,
      `will not able to create pod with invalid DNS label: ${longest}`,
    );
  }
}

function validateGeneratedLabels({ metadata, spec }: Job, errors: FieldErrors): void {
  if (!spec?.selector || spec.manualSelector) return;
  const labels = spec.template?.metadata?.labels ?? {};
  const [name, uid = ""] = [metadata.name ?? "", metadata.uid];
  const expected = {
    "controller-uid": uid,
    "job-name": name,
    "batch.kubernetes.io/controller-uid": uid,
    "batch.kubernetes.io/job-name": name,
  };
  for (const [key, value] of Object.entries(expected)) {
    const field = `spec.template.metadata.labels[${key}]`;
    if (labels[key] === undefined) {
      errors.required(field, `must be '${value}'`);
    } else if (labels[key] !== value) {
      errors.invalid(field, asSent(spec.template?.metadata, "labels"), `must be '${value}'`);
    }
  }
  if (isUsableSelector(spec.selector) && !matchesLabelSelector(spec.selector, expected)) {
    errors.invalid("spec.selector", spec.selector, "`selector` not auto-generated");
  }
}

/**
 * Validates everything but the selector. The rules are the same for a job and for the template of a
 * CronJob.
 */
export function validateJobSpec(spec: Partial<JobSpec>, field: string, errors: FieldErrors): void {
  for (const name of [...COUNTS, ...INDEX_COUNTS]) {
    nonNegative(`${field}.${name}`, spec[name], errors);
  }
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    errors.required(`${field}.backoffLimitPerIndex`, "when maxFailedIndexes is specified");
  }
  if (spec.managedBy !== undefined) validateManagedBy(spec.managedBy, `${field}.managedBy`, errors);
  validateCompletionMode(spec, field, errors);
  if (spec.podFailurePolicy) validatePodFailurePolicy(spec, `${field}.podFailurePolicy`, errors);
  if (spec.successPolicy) validateSuccessPolicy(spec, `${field}.successPolicy`, errors);
  const replacement = spec.podFailurePolicy ? ["Failed"] : ["Failed", "TerminatingOrFailed"];
  if (spec.podReplacementPolicy !== undefined && !replacement.includes(spec.podReplacementPolicy)) {
    errors.notSupported(`${field}.podReplacementPolicy`, spec.podReplacementPolicy, replacement);
  }
  validatePodTemplate(spec.template, `${field}.template`, errors);
  validateRestartPolicy(spec, `${field}.template.spec.restartPolicy`, errors);
}

function validateManagedBy(value: string, field: string, errors: FieldErrors): void {
  validateDomainPath(value, field, errors);
  if (byteLength(value) > MAX_MANAGED_BY_BYTES) errors.tooLong(field, MAX_MANAGED_BY_BYTES);
}

function validateCompletionMode(spec: Partial<JobSpec>, field: string, errors: FieldErrors): void {
  const { completionMode: mode, completions, parallelism = 0, maxFailedIndexes: failed } = spec;
  if (mode !== undefined && mode !== "NonIndexed" && mode !== "Indexed") {
    errors.notSupported(`${field}.completionMode`, mode, ["NonIndexed", "Indexed"]);
  }
  if (mode !== "Indexed") {
    for (const name of INDEX_COUNTS) {
      if ((mode === undefined || mode === "NonIndexed") && spec[name] !== undefined) {
        errors.invalid(`${field}.${name}`, spec[name], "requires indexed completion mode");
      }
    }
    return;
  }

  if (completions === undefined) {
    errors.required(`${field}.completions`, "when completion mode is Indexed");
  }
  if (parallelism > MAX_INDEXED_PARALLELISM) {
    const problem = `must be less than or equal to ${MAX_INDEXED_PARALLELISM} when completion mode is Indexed`;
    errors.invalid(`${field}.parallelism`, parallelism, problem);
  }
  if (failed !== undefined && completions !== undefined && failed > completions) {
    errors.invalid(
      `${field}.maxFailedIndexes`,
      failed,
      "must be less than or equal to completions",
    );
  }
  if (failed !== undefined && failed > MAX_FAILED_INDEXES) {
    errors.invalid(
      `${field}.maxFailedIndexes`,
      failed,
      `must be less than or equal to ${MAX_FAILED_INDEXES}`,
    );
  }
  if (spec.backoffLimitPerIndex === undefined || (completions ?? 0) <= MAX_COMPLETIONS_SOFT) return;

  const above = `completions are above ${MAX_COMPLETIONS_SOFT} and used with backoff limit per index`;
  if (failed === undefined) {
    errors.required(
      `${field}.maxFailedIndexes`,
      `must be specified when completions is above ${MAX_COMPLETIONS_SOFT}`,
    );
  }
  const counts = { parallelism, maxFailedIndexes: failed ?? 0 };
  for (const [name, count] of Object.entries(counts)) {
    if (count > MAX_PARALLELISM_ABOVE_SOFT) {
      errors.invalid(
        `${field}.${name}`,
        count,
        `must be less than or equal to ${MAX_PARALLELISM_ABOVE_SOFT} when ${above}`,
      );
    }
  }
}

function validateRestartPolicy(spec: Partial<JobSpec>, field: string, errors: FieldErrors): void {
  const policy = spec.template?.spec?.restartPolicy;
  // Defaulting turns an empty policy into "Always", so both mean that the user gave none.
  if (!policy || policy === "Always") {
    errors.required(field, 'valid values: "OnFailure", "Never"');
  } else if (policy !== "OnFailure" && policy !== "Never") {
    errors.notSupported(field, policy, ["OnFailure", "Never"]);
  } else if (spec.podFailurePolicy && policy !== "Never") {
    errors.invalid(field, policy, 'only "Never" is supported when podFailurePolicy is specified');
  }
}

export function validateJobUpdate(job: Job, old: Job, errors: FieldErrors): void {
  const spec = job.spec;
  const before = old.spec;
  validateCompletionsUpdate(spec, before, errors);
  immutable("spec.selector", spec.selector, before.selector, errors);

  if (!isSuspendedWithoutPods(old)) {
    immutableStruct(
      "core/v1.PodTemplateSpec",
      "spec.template",
      spec.template,
      before.template,
      errors,
    );
  } else if (
    !semanticEqual(
      "core/v1.PodSpec",
      maskMutableFields(spec.template.spec!, before.template.spec!),
      before.template.spec,
    )
  ) {
    errors.invalid(
      "spec.template.spec",
      internalForm("core/v1.PodSpec", spec.template.spec),
      "field is immutable",
    );
  }

  for (const name of Object.keys(IMMUTABLE) as (keyof typeof IMMUTABLE)[]) {
    const type = IMMUTABLE[name];
    if (type === undefined) {
      immutable(`spec.${name}`, spec[name], before[name], errors);
    } else {
      immutableStruct(type, `spec.${name}`, spec[name] as object | undefined, before[name], errors);
    }
  }
}

/**
 * Validates a change of `completions`. Completions are immutable, except in an indexed job whose
 * parallelism changes to the same number (KEP-3715).
 */
function validateCompletionsUpdate(spec: JobSpec, before: JobSpec, errors: FieldErrors): void {
  if (jsonEqual(spec.completions, before.completions)) return;
  if (spec.completionMode !== "Indexed") {
    return immutable("spec.completions", spec.completions, before.completions, errors);
  }
  if (spec.completions !== undefined && spec.completions !== spec.parallelism) {
    errors.invalid(
      "spec.completions",
      spec.completions,
      "can only be modified in tandem with spec.parallelism",
    );
  }
}

/**
 * Returns whether a job is suspended and has no pods. In this state the resources and the placement
 * of its next pods may change (KEP-2926, KEP-5440).
 */
function isSuspendedWithoutPods({ spec, status }: Job): boolean {
  const stopped =
    status?.startTime === undefined || isConditionTrue(status.conditions, "Suspended");
  return spec?.suspend === true && stopped && !status?.active;
}

/**
 * Returns the new pod spec with the old values in the fields that are mutable while a Job is
 * suspended without pods. Of the affinities, only node affinity is mutable.
 */
function maskMutableFields(spec: PodSpec, before: PodSpec): PodSpec {
  const { nodeSelector, tolerations, schedulingGates } = before;
  const { nodeAffinity: _, ...others } = spec.affinity ?? {};
  const { nodeAffinity } = before.affinity ?? {};
  const isSet = Object.keys(others).length > 0 || before.affinity !== undefined;
  const affinity = isSet ? { ...others, ...(nodeAffinity ? { nodeAffinity } : {}) } : undefined;
  const containers = restoreResources(spec.containers ?? [], before.containers);
  const initContainers =
    spec.initContainers && restoreResources(spec.initContainers, before.initContainers ?? []);
  return {
    ...spec,
    affinity,
    nodeSelector,
    tolerations,
    schedulingGates,
    containers,
    initContainers,
  } as PodSpec;
}

const restoreResources = (containers: Container[], before: Container[]): Container[] =>
  containers.map((container, i) =>
    container.name === before[i]?.name
      ? ({ ...container, resources: before[i].resources } as Container)
      : container,
  );

/**
 * Returns the warnings about a Job spec and its pod template. An update that keeps the generation
 * has none.
 * @param job the Job or CronJob that contains the spec
 */
export function jobSpecWarnings(
  job: KubeObject,
  old: KubeObject | undefined,
  spec: JobSpec | undefined,
  field: string,
): string[] {
  if (old && old.metadata.generation === job.metadata.generation) return [];
  const warnings = workloadWarnings(job, old, spec?.template, `${field}.template`);
  const huge =
    (spec?.completions ?? 0) > MAX_COMPLETIONS_SOFT &&
    (spec?.parallelism ?? 0) > MAX_PARALLELISM_ABOVE_SOFT;
  if (spec?.completionMode === "Indexed" && huge) {
    const problem =
      "Kubernetes might not be able to track completedIndexes when a big number of indexes fail";
    warnings.unshift(
      `${field}: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, ${problem}`,
    );
  }
  return warnings;
}
