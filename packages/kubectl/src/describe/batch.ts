import { type CronJob, humanDuration, type Job } from "@flotilla/api";
import { selectorText } from "../objects/selector-text.ts";
import { describer } from "./describer.ts";
import { type Description, longTime, orNone, orUnset, yesNoUnset } from "./description.ts";
import { formatController } from "./pod.ts";
import { describePodTemplate } from "./pod-template.ts";
import { names } from "./workloads.ts";

/** Longer index lists are truncated at the next comma. */
const MAX_INDEXES_LENGTH = 50;

export const job = describer<Job>({
  kind: "Job.batch",
  describe(object, out) {
    const { metadata, spec, status } = object;
    names(out, object);
    out.line(0, "Selector:", selectorText(spec?.selector));
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);
    out.maybe(0, "Controlled By:", formatController(object));
    out.maybe(0, "Parallelism:", spec?.parallelism);
    out.line(0, "Completions:", orUnset(spec?.completions));
    out.maybe(0, "Completion Mode:", spec?.completionMode);
    out.maybe(0, "Suspend:", spec?.suspend);
    out.maybe(0, "Backoff Limit:", spec?.backoffLimit);
    out.maybe(0, "TTL Seconds After Finished:", spec?.ttlSecondsAfterFinished);
    times(out, object);
    if (spec?.activeDeadlineSeconds !== undefined) {
      out.line(0, "Active Deadline Seconds:", `${spec.activeDeadlineSeconds}s`);
    }
    const { active = 0, ready, succeeded = 0, failed = 0 } = status ?? {};
    const shown = `${active} Active${ready === undefined ? "" : ` (${ready} Ready)`}`;
    out.line(0, "Pods Statuses:", `${shown} / ${succeeded} Succeeded / ${failed} Failed`);
    if (spec?.completionMode === "Indexed") {
      out.line(0, "Completed Indexes:", indexes(status?.completedIndexes));
    }
    describePodTemplate(out, spec?.template);
  },
});

function times(out: Description, { status }: Job): void {
  const { startTime, completionTime } = status ?? {};
  if (startTime) out.line(0, "Start Time:", longTime(startTime));
  if (completionTime) out.line(0, "Completed At:", longTime(completionTime));
  if (startTime && completionTime) {
    out.line(0, "Duration:", humanDuration(Date.parse(completionTime) - Date.parse(startTime)));
  }
}

function indexes(text = ""): string {
  const end = text.indexOf(",", MAX_INDEXES_LENGTH);
  return orNone(end < 0 ? text : `${text.slice(0, end + 1)}...`);
}

export const cronJob = describer<CronJob>({
  kind: "CronJob.batch",
  describe(object, out) {
    const { metadata, spec, status } = object;
    names(out, object);
    out.labels("Labels", metadata.labels);
    out.annotations("Annotations", metadata.annotations);

    out.line(0, "Schedule:", spec?.schedule);
    out.line(0, "Concurrency Policy:", spec?.concurrencyPolicy);
    out.line(0, "Suspend:", yesNoUnset(spec?.suspend));
    out.line(0, "Time Zone:", orUnset(spec?.timeZone));
    out.line(0, "Successful Job History Limit:", orUnset(spec?.successfulJobsHistoryLimit));
    out.line(0, "Failed Job History Limit:", orUnset(spec?.failedJobsHistoryLimit));
    const deadlineSeconds = spec?.startingDeadlineSeconds;
    out.line(
      0,
      "Starting Deadline Seconds:",
      deadlineSeconds === undefined ? "<unset>" : `${deadlineSeconds}s`,
    );

    const template = spec?.jobTemplate?.spec;
    out.line(0, "Selector:", template?.selector ? selectorText(template.selector) : "<unset>");
    out.line(0, "Parallelism:", orUnset(template?.parallelism));
    out.line(0, "Completions:", orUnset(template?.completions));
    if (template?.activeDeadlineSeconds !== undefined) {
      out.line(0, "Active Deadline Seconds:", `${template.activeDeadlineSeconds}s`);
    }
    describePodTemplate(out, template?.template);

    out.line(
      0,
      "Last Schedule Time:",
      status?.lastScheduleTime ? longTime(status.lastScheduleTime) : "<unset>",
    );
    out.line(0, "Active Jobs:", orNone((status?.active ?? []).map(({ name }) => name).join(", ")));
  },
});
