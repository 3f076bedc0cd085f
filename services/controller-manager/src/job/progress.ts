import { type Job, Jobs, type Stored } from "@flotilla/api";
import type { ApiClient, EventRecorder, Informer } from "@flotilla/client";
import { MutationCache, semanticEqual } from "@flotilla/controller";
import { type FailureStreak, NO_FAILURES } from "./backoff.ts";
import { withFinishedCondition, withInterimCondition } from "./conditions.ts";
import type { Outcome } from "./outcome.ts";
import type { PodChanges } from "./pod-changes.ts";
import type { JobPodControl } from "./pod-work.ts";
import { isTracked } from "./pods.ts";
import { cleanUncountedPods, countPods, type JobStatus } from "./tracking.ts";
import type { JobView } from "./view.ts";

/**
 * Writes the progress of Jobs into their status. Owns each Job's consecutive failures and last
 * written status.
 */
export class JobProgress {
  private readonly client: ApiClient;
  private readonly recorder: EventRecorder;
  private readonly jobs: Informer<Job>;
  private readonly mutationCache: MutationCache<Job>;
  private readonly streaks = new Map<string, FailureStreak>();

  constructor(
    { client, recorder }: { client: ApiClient; recorder: EventRecorder },
    jobs: Informer<Job>,
  ) {
    this.client = client;
    this.recorder = recorder;
    this.jobs = jobs;
    this.mutationCache = new MutationCache(jobs);
  }

  latest(cached: Stored<Job>): Stored<Job> {
    return this.mutationCache.latest(cached);
  }

  getStreak(key: string): FailureStreak {
    return this.streaks.get(key) ?? NO_FAILURES;
  }

  forget(key: string): void {
    this.streaks.delete(key);
  }

  /**
   * Counts the finished pods, in the steps that `countPods` explains, and finishes the Job when
   * nothing is left to count. Returns whether all pods were counted.
   */
  async record(
    key: string,
    view: JobView,
    work: JobPodControl,
    changes: PodChanges,
  ): Promise<boolean> {
    const { active, ready, terminating, outcome } = changes;
    const count = countPods(view, { ...changes.status, active, ready, terminating }, outcome);
    const decided = outcome
      ? withInterimCondition(count.status, outcome, view.nowMs)
      : count.status;
    let job = await this.write(view.job, decided);
    this.streaks.set(key, view.streak);
    this.recordSuspensionEvent(view.job, job);
    const withFinalizer = new Set(view.pods.filter(isTracked).map((pod) => pod.metadata.uid));
    const { released, error } = await work.release(count.release);
    for (const pod of released) withFinalizer.delete(pod.metadata.uid);
    const cleaned = cleanUncountedPods(job.status ?? decided, withFinalizer);
    const uncounted = Object.keys(cleaned.uncountedTerminatedPods ?? {}).length > 0;
    const finalOutcome =
      outcome && count.all && !uncounted && terminating === 0 ? outcome : undefined;
    job = await this.write(
      job,
      finalOutcome ? withFinishedCondition(cleaned, finalOutcome, view.nowMs) : cleaned,
    );
    if (finalOutcome) this.recordFinishedEvent(job, finalOutcome);
    if (error) throw error;
    return count.all;
  }

  private async write(job: Stored<Job>, status: JobStatus): Promise<Stored<Job>> {
    const cached = this.jobs.lister.get(job.metadata.name, job.metadata.namespace);
    const before = cached ? this.mutationCache.latest(cached).status : undefined;
    if (before && semanticEqual(status, before) && before.ready !== undefined) {
      return { ...job, status };
    }
    const written = await this.client.updateStatus(Jobs, { ...job, status });
    this.mutationCache.mutation(written);
    return written;
  }

  private recordSuspensionEvent(before: Job, after: Job): void {
    const state = ({ status }: Job) => status?.conditions?.find(({ type }) => type === "Suspended");
    const now = state(after);
    if (!now || now.status === state(before)?.status) return;
    this.recorder.event(
      after,
      "Normal",
      now.status === "True" ? "Suspended" : "Resumed",
      now.message!,
    );
  }

  private recordFinishedEvent(job: Job, { success, reason, message }: Outcome): void {
    if (!success) return this.recorder.event(job, "Warning", reason, message);
    if ((job.status?.succeeded ?? 0) > (job.spec?.completions ?? Number.POSITIVE_INFINITY)) {
      this.recorder.event(
        job,
        "Warning",
        "TooManySucceededPods",
        "Too many succeeded pods running after completion count reached",
      );
    }
    this.recorder.event(job, "Normal", "Completed", "Job completed");
  }
}
