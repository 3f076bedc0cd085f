import { CronJobs } from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { controllerKey, MutationCache, selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { record } from "../shared/events.ts";
import { CronJobActions } from "./actions.ts";
import { buildJob, planCleanup, planStart, reviewJobs } from "./plan.ts";
import { parseSchedule } from "./schedule.ts";
import { CronJobSources } from "./sources.ts";

/** Delay after the full minute. It prevents a missed start if the clock is set back slightly. */
const NEXT_SCHEDULE_DELTA_MS = 100;

/** Creates Jobs for each CronJob according to its schedule, and deletes old ones. */
export function startCronJobController(
  context: Needs<"client" | "informers" | "recorder", "concurrentSyncs">,
): void {
  const { client, clock } = context;
  const recorder = context.recorder("cronjob-controller");
  const sources = new CronJobSources(context);
  const { cronJobs, jobs } = sources;
  const mutationCache = new MutationCache(cronJobs);
  const actions = new CronJobActions(client, recorder, mutationCache);

  const controller = startReconciler(context, [cronJobs, jobs], {
    name: "cronjob",
    workers: context.config.concurrentSyncs.cronJob,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const cached = cronJobs.lister.get(name, namespace);
      if (!cached) return undefined;

      let cronJob = mutationCache.latest(cached);
      const children = sources.listJobs(cronJob);
      const { status, events } = reviewJobs(
        cronJob,
        children,
        await sources.listMissing(cronJob, children),
      );
      cronJob = await actions.write(cronJob, status);
      record(recorder, cronJob, events);

      if (cronJob.metadata.deletionTimestamp) return undefined;
      await actions.cleanUp(cronJob, planCleanup(cronJob, children));
      if (cronJob.spec.suspend) return undefined;

      const parsed = parseSchedule(cronJob);
      record(recorder, cronJob, parsed.events);
      if (!parsed.schedule) return undefined;

      const plan = planStart(
        cronJob,
        status,
        parsed.schedule,
        sources.changedAtMs(cronJob),
        clock.now(),
      );
      record(recorder, cronJob, plan.events);
      if (plan.dueMs !== undefined) {
        await actions.start(
          cronJob,
          buildJob(cronJob, parsed.schedule, plan.dueMs),
          plan.dueMs,
          plan.replace,
        );
      }

      return plan.nextMs === undefined
        ? undefined
        : { requeueAfterMs: plan.nextMs + NEXT_SCHEDULE_DELTA_MS - clock.now() };
    },
  });

  controller.watch(cronJobs, selfKey);
  controller.watch(jobs, controllerKey(CronJobs));
}
