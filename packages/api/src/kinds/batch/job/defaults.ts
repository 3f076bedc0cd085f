/** Defaults of Jobs (upstream: pkg/apis/batch/v1/defaults.go). */

import { defaultPodTemplate } from "../../core/pod-spec/defaults.ts";
import type { Job } from "../types.ts";

const BACKOFF_LIMIT = 6;
const MAX_INT32 = 2 ** 31 - 1;

export function defaultJob({ metadata, spec }: Job): void {
  if (!spec) return;
  // If completions and parallelism are both unset, the job runs one pod. With parallelism alone it
  // is a work queue.
  if (spec.completions === undefined && spec.parallelism === undefined) spec.completions = 1;
  spec.parallelism ??= 1;
  spec.backoffLimit ??= spec.backoffLimitPerIndex === undefined ? BACKOFF_LIMIT : MAX_INT32;
  const labels = spec.template?.metadata?.labels ?? {};
  // Both get the same object, so that the labels that are generated for the template of a new job
  // appear on the job, too.
  // If upstream has to generate the job's name, it works on a copy in which they are no longer the
  // same.
  if (Object.keys(labels).length > 0 && Object.keys(metadata.labels ?? {}).length === 0) {
    metadata.labels = metadata.name ? labels : { ...labels };
  }
  spec.completionMode ??= "NonIndexed";
  spec.suspend ??= false;
  spec.manualSelector ??= false;
  spec.podReplacementPolicy ??= spec.podFailurePolicy ? "Failed" : "TerminatingOrFailed";
  defaultJobTemplate(spec);
}

/** Defaults for a CronJob's template. The others are set when a Job is created from it. */
export function defaultJobTemplate(spec: NonNullable<Job["spec"]>): void {
  for (const rule of spec.podFailurePolicy?.rules ?? []) {
    for (const pattern of rule.onPodConditions ?? []) pattern.status ||= "True";
  }
  defaultPodTemplate(spec.template);
}
