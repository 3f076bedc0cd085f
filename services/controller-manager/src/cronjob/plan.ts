import { type CronJob, CronJobs, findCondition, type Job, type Stored } from "@flotilla/api";
import type { Schedule } from "@flotilla/api/kinds/batch/cron-job/starts.ts";
import { rfc3339 } from "@flotilla/base";
import { controllerRef } from "@flotilla/controller";
import type { PendingEvent } from "../shared/events.ts";

export type CronJobStatus = NonNullable<CronJob["status"]>;

const SCHEDULED_AT = "batch.kubernetes.io/cronjob-scheduled-timestamp";
const FINISHED_CONDITIONS = ["Complete", "Failed"] as const;
export const finishedCondition = ({ status }: Job): "Complete" | "Failed" | undefined =>
  FINISHED_CONDITIONS.find((type) => findCondition(status?.conditions, type)?.status === "True");

/**
 * Updates the status according to the Jobs: which are running, which have finished, and which no
 * longer exist.
 * @param missing uids of Jobs that the server doesn't know
 */
export function reviewJobs(
  cronJob: CronJob,
  jobs: Stored<Job>[],
  missing: ReadonlySet<string | undefined>,
): { status: CronJobStatus; events: PendingEvent[] } {
  const events: PendingEvent[] = [];
  const before = cronJob.status ?? {};
  const listed = new Set((before.active ?? []).map(({ uid }) => uid));

  const finished = new Map<string | undefined, "Complete" | "Failed">();
  for (const job of jobs) {
    const { name, uid } = job.metadata;
    const condition = finishedCondition(job);
    if (condition) finished.set(uid, condition);
    if (condition && listed.has(uid)) {
      events.push({
        type: "Normal",
        reason: "SawCompletedJob",
        message: `Saw completed job: ${name}, condition: ${condition}`,
      });
    }
    if (!condition && !listed.has(uid)) {
      events.push({
        type: "Warning",
        reason: "UnexpectedJob",
        message: `Saw a job that the controller did not create or forgot: ${name}`,
      });
    }
  }

  const active = (before.active ?? []).filter(({ uid, name }) => {
    if (missing.has(uid)) {
      events.push({
        type: "Normal",
        reason: "MissingJob",
        message: `Active job went missing: ${name}`,
      });
    }
    return !missing.has(uid) && !finished.has(uid);
  });

  const successes = jobs
    .filter((job) => finished.get(job.metadata.uid) === "Complete")
    .map(({ status }) => status?.completionTime);
  const lastSuccessfulTime = [before.lastSuccessfulTime, ...successes]
    .filter((time) => time !== undefined)
    .sort()
    .at(-1);

  const { active: _, ...rest } = before;
  return {
    events,
    status: {
      ...rest,
      ...(active.length > 0 ? { active } : {}),
      ...(lastSuccessfulTime ? { lastSuccessfulTime } : {}),
    },
  };
}

export interface StartPlan {
  /** The scheduled time of the Job to create now. Undefined if none is due. */
  dueMs?: number;
  /** Whether running Jobs must be deleted first (concurrency policy Replace). */
  replace: boolean;
  events: PendingEvent[];
  nextMs?: number;
}

/**
 * Decides whether a run is due. If several schedules were missed, only the latest one runs, and
 * none from before `sinceMs`, when the schedule last changed.
 */
export function planStart(
  cronJob: Stored<CronJob>,
  status: CronJobStatus,
  schedule: Schedule,
  sinceMs: number,
  nowMs: number,
): StartPlan {
  const { startingDeadlineSeconds: deadlineSeconds, concurrencyPolicy } = cronJob.spec;

  const lastMs = Math.max(
    sinceMs,
    Date.parse(status.lastScheduleTime ?? cronJob.metadata.creationTimestamp),
  );
  const earliestMs =
    deadlineSeconds === undefined
      ? lastMs
      : Math.max(lastMs, nowMs - Number(deadlineSeconds) * 1000);
  const { dueMs, tooMany } = schedule.latest(earliestMs, nowMs);

  const nextMs = schedule.nextMs(dueMs ?? lastMs);
  const later = nextMs === undefined || nextMs > nowMs ? nextMs : schedule.nextMs(nowMs);
  const plan = {
    replace: false,
    events: [] as PendingEvent[],
    ...(later === undefined ? {} : { nextMs: later }),
  };
  if (dueMs === undefined) return plan;

  const warn = (reason: string, message: string) =>
    plan.events.push({ type: "Warning", reason, message });
  if (tooMany) {
    warn(
      "TooManyMissedTimes",
      "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew",
    );
  }

  const name = jobName(cronJob, dueMs);
  const isCreated = (status.active ?? []).some((each) => each.name === name);
  const isRunning = (status.active ?? []).length > 0;
  if (isCreated) return plan;
  if (isRunning && concurrencyPolicy === "Forbid") {
    const message =
      "Not starting job because prior execution is running and concurrency policy is Forbid";
    plan.events.push({ type: "Normal", reason: "JobAlreadyActive", message });
    return plan;
  }

  return { ...plan, dueMs, replace: isRunning && concurrencyPolicy === "Replace" };
}

/**
 * Returns the name of a scheduled Job. The name contains the scheduled minute, so that two managers
 * cannot start the same Job twice.
 */
export const jobName = (cronJob: CronJob, dueMs: number): string =>
  `${cronJob.metadata.name}-${Math.floor(dueMs / 60_000)}`;

/** Builds the Job for a scheduled time. */
export function buildJob(cronJob: CronJob, { zone }: Schedule, dueMs: number): Job {
  const { metadata, spec } = cronJob.spec.jobTemplate;
  return {
    metadata: {
      name: jobName(cronJob, dueMs),
      namespace: cronJob.metadata.namespace,
      ...(metadata?.labels ? { labels: metadata.labels } : {}),
      annotations: { ...metadata?.annotations, [SCHEDULED_AT]: zone.rfc3339(dueMs) },
      ownerReferences: [controllerRef(CronJobs, cronJob)],
    },
    spec,
  } as Job;
}

/** Adds a Job that was started to the status. */
export function addStartedJob(status: CronJobStatus, job: Job, dueMs: number): CronJobStatus {
  const { name, namespace, uid, resourceVersion } = job.metadata;
  const reference = { apiVersion: "batch/v1", kind: "Job", name, namespace, uid, resourceVersion };
  return {
    ...status,
    active: [...(status.active ?? []), reference],
    lastScheduleTime: rfc3339(dueMs),
  };
}

/** Returns the finished Jobs beyond the two history limits, oldest first. */
export function planCleanup({ spec }: CronJob, jobs: Job[]): Job[] {
  const getStart = ({ status, metadata }: Job) => `${status?.startTime ?? "~"} ${metadata.name}`;
  const surplus = (condition: "Complete" | "Failed", limit: number | undefined) => {
    const finished = jobs.filter(
      (job) => finishedCondition(job) === condition && !job.metadata.deletionTimestamp,
    );
    finished.sort((a, b) => (getStart(a) < getStart(b) ? -1 : 1));
    return limit === undefined ? [] : finished.slice(0, Math.max(0, finished.length - limit));
  };
  return [
    ...surplus("Complete", spec?.successfulJobsHistoryLimit),
    ...surplus("Failed", spec?.failedJobsHistoryLimit),
  ];
}
