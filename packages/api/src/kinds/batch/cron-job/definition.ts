import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
  wideColumn,
} from "../../../define.ts";
import { formatAge } from "../../../duration.ts";
import { formatLabelSelector } from "../../../selectors.ts";
import { NONE, UNSET } from "../../cells.ts";
import { containerImages, containerNames } from "../../core/workload/columns.ts";
import { defaultJobTemplate } from "../job/defaults.ts";
import { CronJobs } from "../types.ts";
import { cronJobWarnings, validateCronJob, validateCronJobUpdate } from "./validation.ts";

export const cronJobs = defineResource(CronJobs, {
  shortNames: ["cj"],
  categories: ["all"],
  subresources: [statusSubresource("CronJob")],
  table: [
    nameColumn(),
    column("Schedule", ({ spec }) => spec?.schedule ?? ""),
    column("Timezone", ({ spec }) => spec?.timeZone ?? NONE),
    column(
      "Suspend",
      ({ spec }) => (spec?.suspend === undefined ? UNSET : spec.suspend ? "True" : "False"),
      { type: "boolean" },
    ),
    column("Active", ({ status }) => status?.active?.length ?? 0, { type: "integer" }),
    column("Last Schedule", ({ status }, nowMs) =>
      status?.lastScheduleTime ? formatAge(status.lastScheduleTime, nowMs) : NONE,
    ),
    ageColumn(),
    wideColumn("Containers", ({ spec }) => containerNames(spec?.jobTemplate?.spec?.template?.spec)),
    wideColumn("Images", ({ spec }) => containerImages(spec?.jobTemplate?.spec?.template?.spec)),
    wideColumn("Selector", ({ spec }) => formatLabelSelector(spec?.jobTemplate?.spec?.selector)),
  ],
  defaults({ spec }) {
    if (!spec) return;
    spec.concurrencyPolicy ||= "Allow";
    spec.suspend ??= false;
    spec.successfulJobsHistoryLimit ??= 3;
    spec.failedJobsHistoryLimit ??= 1;
    if (spec.jobTemplate?.spec) defaultJobTemplate(spec.jobTemplate.spec);
  },
  strategy: {
    tracksGeneration: true,
    validate: validateCronJob,
    validateUpdate: validateCronJobUpdate,
    warnings: cronJobWarnings,
  },
});
