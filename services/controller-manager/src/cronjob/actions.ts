import {
  type CronJob,
  CronJobs,
  getControllerRef,
  isAlreadyExists,
  isNamespaceTerminating,
  isNotFound,
  type Job,
  Jobs,
  type Stored,
} from "@flotilla/api";
import type { ApiClient, EventRecorder } from "@flotilla/client";
import { type MutationCache, semanticEqual } from "@flotilla/controller";
import { addStartedJob, type CronJobStatus } from "./plan.ts";

/** Creates and deletes the Jobs of CronJobs, and writes the CronJobs' status. */
export class CronJobActions {
  private readonly client: ApiClient;
  private readonly recorder: EventRecorder;
  private readonly mutationCache: MutationCache<CronJob>;

  constructor(client: ApiClient, recorder: EventRecorder, mutationCache: MutationCache<CronJob>) {
    this.client = client;
    this.recorder = recorder;
    this.mutationCache = mutationCache;
  }

  /**
   * Starts the Job for a scheduled time.
   * @param replace whether the running Jobs must be deleted first
   */
  async start(
    cronJob: Stored<CronJob>,
    desired: Job,
    dueMs: number,
    replace: boolean,
  ): Promise<void> {
    const active = replace ? (cronJob.status?.active ?? []) : [];
    for (const reference of active) await this.remove(cronJob, reference);

    const { active: _, ...kept } = cronJob.status ?? {};
    const status = replace ? kept : (cronJob.status ?? {});

    let created: Job;
    try {
      created = await this.client.create(Jobs, desired);
    } catch (error) {
      if (isNamespaceTerminating(error)) return;
      if (isAlreadyExists(error)) return this.adopt(cronJob, status, desired, dueMs);

      this.recorder.event(
        cronJob,
        "Warning",
        "FailedCreate",
        `Error creating job: ${(error as Error).message}`,
      );
      throw error;
    }

    this.recorder.event(
      cronJob,
      "Normal",
      "SuccessfulCreate",
      `Created job ${created.metadata.name}`,
    );
    await this.write(cronJob, addStartedJob(status, created, dueMs));
  }

  /**
   * Deletes old Jobs. A failure must not prevent the next run, so it is only reported. The next
   * reconciliation retries.
   */
  async cleanUp(cronJob: CronJob, jobs: Job[]): Promise<void> {
    // `remove` has recorded the error as an event.
    for (const { metadata } of jobs) await this.remove(cronJob, metadata).catch(() => {});
  }

  private async remove(
    cronJob: CronJob,
    { name, uid }: { name?: string; uid?: string },
  ): Promise<void> {
    // A reference in the status names a namespace too, but whoever may write the status could name
    // any.
    const { namespace } = cronJob.metadata;
    try {
      await this.client.delete(Jobs, name!, {
        namespace,
        propagationPolicy: "Background",
        preconditions: { uid },
      });
      this.recorder.event(cronJob, "Normal", "SuccessfulDelete", `Deleted job ${name}`);
    } catch (error) {
      if (isNotFound(error)) return;
      this.recorder.event(
        cronJob,
        "Warning",
        "FailedDelete",
        `Deleted job: ${(error as Error).message}`,
      );
      throw error;
    }
  }

  /** Writes the status if it has changed. Returns the CronJob with it. */
  async write(cronJob: Stored<CronJob>, status: CronJobStatus): Promise<Stored<CronJob>> {
    if (semanticEqual(status, cronJob.status)) return cronJob;
    const written = await this.client.updateStatus(CronJobs, { ...cronJob, status });
    this.mutationCache.mutation(written);
    return written;
  }

  /**
   * Adds a Job that already exists to the CronJob's status, if it belongs to this CronJob. Either
   * this manager created the Job before a crash, or another manager did.
   */
  private async adopt(
    cronJob: Stored<CronJob>,
    status: CronJobStatus,
    { metadata }: Job,
    dueMs: number,
  ): Promise<void> {
    const found = await this.client.get(Jobs, metadata.name!, { namespace: metadata.namespace });
    if (getControllerRef(found)?.uid === cronJob.metadata.uid) {
      await this.write(cronJob, addStartedJob(status, found, dueMs));
    }
  }
}
