import { type CronJob, CronJobs, ignoreNotFound, type Job, Jobs, type Stored } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient, Informer } from "@flotilla/client";
import type { Needs } from "../context.ts";
import { controllerIndex, listOwned } from "../shared/indexes.ts";

/** What the CronJob controller reads: CronJobs, their Jobs, and when a schedule was changed. */
export class CronJobSources {
  readonly cronJobs: Informer<CronJob>;
  readonly jobs: Informer<Job>;
  private readonly client: ApiClient;
  /** Time at which a changed schedule was noticed, by the CronJob's uid. */
  private readonly changedMs = new Map<string, number>();

  constructor({ client, clock, informers }: Needs<"client" | "informers">) {
    this.client = client;
    this.cronJobs = informers.informer(CronJobs);
    this.jobs = informers.informer(Jobs, { indexers: controllerIndex });
    this.cronJobs.subscribe({
      update: (cronJob, old) => this.updated(cronJob, old, clock),
      delete: ({ metadata }) => this.changedMs.delete(metadata.uid),
    });
  }

  listJobs({ metadata }: Stored<CronJob>): Stored<Job>[] {
    return listOwned(this.jobs.lister, metadata);
  }

  /**
   * Returns when the schedule was changed. Earlier times of the new schedule don't count as missed.
   */
  changedAtMs({ metadata }: Stored<CronJob>): number {
    return this.changedMs.get(metadata.uid) ?? 0;
  }

  /**
   * Returns the uids of active Jobs that no longer exist. A Job that is not in the cache is read
   * from the API server, since the cache may be stale.
   */
  async listMissing(
    { status, metadata: { namespace } }: CronJob,
    children: Job[],
  ): Promise<Set<string | undefined>> {
    const missing = new Set<string | undefined>();
    for (const { name, uid } of status?.active ?? []) {
      if (children.some((job) => job.metadata.uid === uid)) continue;
      const found = await this.client.get(Jobs, name!, { namespace }).catch(ignoreNotFound);
      if (found?.metadata.uid !== uid) missing.add(uid);
    }
    return missing;
  }

  private updated(cronJob: Stored<CronJob>, old: CronJob, clock: Clock): void {
    const { schedule, timeZone } = old.spec;
    const isSame = cronJob.spec.schedule === schedule && cronJob.spec.timeZone === timeZone;
    if (!isSame) this.changedMs.set(cronJob.metadata.uid, clock.now());
  }
}
