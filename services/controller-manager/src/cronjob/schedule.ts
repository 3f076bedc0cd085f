import type { CronJob } from "@flotilla/api";
import { Schedule } from "@flotilla/api/kinds/batch/cron-job/starts.ts";
import { type PendingEvent, warning } from "../shared/events.ts";

/**
 * Parses the schedule of a CronJob. If it is invalid, there is no schedule, and the returned events
 * say why.
 */
export function parseSchedule(cronJob: CronJob): { schedule?: Schedule; events: PendingEvent[] } {
  const { schedule, timeZone } = cronJob.spec;
  const events: PendingEvent[] = [];
  if (schedule.includes("TZ")) {
    const message = `CRON_TZ or TZ used in schedule ${JSON.stringify(schedule)} is not officially supported, see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details`;
    events.push(warning("UnsupportedSchedule", message));
  }
  try {
    return { schedule: new Schedule(schedule, timeZone), events };
  } catch (error) {
    const unknownZone = `invalid timeZone: ${JSON.stringify(timeZone)}: unknown time zone ${timeZone}`;
    const unparseable = `unparseable schedule: ${JSON.stringify(schedule)} : ${(error as Error).message}`;
    const event =
      error instanceof RangeError
        ? warning("UnknownTimeZone", unknownZone)
        : warning("UnparseableSchedule", unparseable);
    return { events: [...events, event] };
  }
}
