import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
} from "../../../define.ts";
import { humanDuration } from "../../../duration.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { isConditionTrue } from "../../../meta/conditions.ts";
import { templateColumns } from "../../core/workload/columns.ts";
import { keepTemplateLabels } from "../../core/workload/labels.ts";
import { podNameWarnings } from "../../core/workload/name-warnings.ts";
import { type Job, Jobs } from "../types.ts";
import { defaultJob } from "./defaults.ts";
import { validateJobStatus } from "./status.ts";
import { jobSpecWarnings, validateJob, validateJobUpdate } from "./validation.ts";

const PREFIX = "batch.kubernetes.io/";
const GENERATED_LABELS = ["", PREFIX].flatMap((prefix) => [
  `${prefix}job-name`,
  `${prefix}controller-uid`,
]);

export const jobs = defineResource(Jobs, {
  categories: ["all"],
  subresources: [
    statusSubresource<Job>("Job", {
      prepareForUpdate: keepTemplateLabels,
      validateUpdate: validateJobStatus,
    }),
  ],
  table: [
    nameColumn(),
    column("Status", status),
    column("Completions", completions),
    column("Duration", duration),
    ageColumn(),
    ...templateColumns<Job>(),
  ],
  defaults: defaultJob,
  strategy: {
    tracksGeneration: true,
    orphansByDefault: true,
    deletionWarning:
      "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning",
    prepareForCreate: generateSelector,
    hasUnpersistedDefaults: hasOnlyGeneratedLabels,
    validate: validateJob,
    validateUpdate: validateJobUpdate,
    warnings: (job, old) => [
      ...podNameWarnings(job, old),
      ...jobSpecWarnings(job, old, job.spec, "spec"),
    ],
  },
  unsupportedFieldMessage: (label) => `field label ${JSON.stringify(label)} not supported for Job`,
  selectableFields: { "status.successful": (job) => String(job.status?.succeeded ?? 0) },
});

/**
 * Generates a Job's selector and labels, unless manualSelector is set. The Job then selects its
 * pods by its own UID, so that it never adopts another Job's pods.
 */
function generateSelector(job: Job): void {
  const { spec, metadata } = job;
  if (!spec?.template || spec.manualSelector) return;
  const meta = (spec.template.metadata ??= {});
  const labels = (meta.labels ??= {});
  // A job without labels got its template's labels by default, so it gets the generated ones as
  // well.
  const shared = metadata.labels === labels || Object.keys(metadata.labels ?? {}).length === 0;
  for (const prefix of ["", PREFIX]) {
    labels[`${prefix}job-name`] ??= metadata.name ?? "";
    labels[`${prefix}controller-uid`] ??= metadata.uid ?? "";
  }
  if (shared) metadata.labels = { ...labels };
  const selector = (spec.selector ??= {});
  (selector.matchLabels ??= {})[`${PREFIX}controller-uid`] ??= metadata.uid ?? "";
}

/**
 * Returns whether a Job and its template have the same labels, and all of them are generated. By
 * default, a job has the labels of its template. If that had none, its generated labels come too
 * late for a new job.
 */
function hasOnlyGeneratedLabels({ metadata, spec }: Job): boolean {
  const labels = spec?.template?.metadata?.labels ?? {};
  return (
    Object.keys(labels).every((name) => GENERATED_LABELS.includes(name)) &&
    jsonEqual(metadata.labels, labels)
  );
}

function status({ metadata, status: { conditions } = {} }: Job): string {
  const first = (...types: string[]) => types.find((type) => isConditionTrue(conditions, type));
  const deleted = metadata.deletionTimestamp === undefined ? undefined : "Terminating";
  return (
    first("Complete", "Failed") ??
    deleted ??
    first("Suspended", "FailureTarget", "SuccessCriteriaMet") ??
    "Running"
  );
}

/**
 * Shows how many pods succeeded: "1/3", or "0/1 of 4" for a work queue with four workers, where one
 * success is enough.
 */
function completions({ spec, status: { succeeded = 0 } = {} }: Job): string {
  if (spec?.completions !== undefined) return `${succeeded}/${spec.completions}`;
  const parallelism = spec?.parallelism ?? 0;
  return parallelism > 1 ? `${succeeded}/1 of ${parallelism}` : `${succeeded}/1`;
}

function duration({ status: { startTime, completionTime } = {} }: Job, nowMs: number): string {
  if (!startTime) return "";
  return humanDuration(
    (completionTime ? Date.parse(completionTime) : nowMs) - Date.parse(startTime),
  );
}
