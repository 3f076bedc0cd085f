import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { apiError } from "@flotilla/api";
import { type Clock, KeyedMutex, Mutex, type Timer } from "@flotilla/base";
import type { Job, Verdict } from "./job.ts";

/** Upstream's limit for a whole write (requestTimeoutUpperBound). */
const JOB_TIMEOUT_MS = 34_000;
/** Expensive validations are rare, and come in bursts, such as the CRDs of a chart. */
const IDLE_TIMEOUT_MS = 10_000;

const timedOut = () => apiError("Timeout", "Timeout: the validation of the object took too long");

/** Validates objects, one at a time, in a worker thread that exists only while it is needed. */
export class ValidationThread {
  private readonly clock: Clock;
  private worker: Worker | undefined;
  private idleTimer: Timer | undefined;
  private readonly queue = new Mutex();
  /** Each user has at most one job in the queue, so users take turns. */
  private readonly users = new KeyedMutex();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Queues a validation and resolves to its verdict.
   * @param signal drops the job, or stops it if it has started
   * @throws ApiError Timeout, also after an abort; or the error with which the thread has crashed
   */
  validate(job: Job, signal?: AbortSignal): Promise<Verdict> {
    return this.users.runExclusive(job.username, () =>
      this.queue.runExclusive(() => this.run(job, signal)),
    );
  }

  /** Ends the thread. The next job starts a new one. */
  stop(): void {
    this.idleTimer?.cancel();
    void this.worker?.terminate();
    this.worker = undefined;
  }

  private async run(job: Job, cancel: AbortSignal | undefined): Promise<Verdict> {
    if (cancel?.aborted) throw timedOut();
    this.idleTimer?.cancel();

    const timeout = new AbortController();
    const timer = this.clock.setTimeout(() => timeout.abort(), JOB_TIMEOUT_MS);
    const signal = cancel ? AbortSignal.any([cancel, timeout.signal]) : timeout.signal;

    try {
      this.worker ??= startWorker();
      this.worker.postMessage(job);
      const [verdict] = await once(this.worker, "message", { signal });
      this.idleTimer = this.clock.setTimeout(() => this.stop(), IDLE_TIMEOUT_MS);
      return verdict;
    } catch (error) {
      this.stop();
      throw signal.aborted ? timedOut() : error;
    } finally {
      timer.cancel();
    }
  }
}

function startWorker(): Worker {
  // Its bundle is next to the API server's.
  const path = import.meta.url.endsWith(".ts")
    ? "../../validation-worker.ts"
    : "validation-worker.mjs";
  const worker = new Worker(new URL(path, import.meta.url), { execArgv: [] });
  // The running job reports the error. One that arrives after a job was stopped concerns nobody.
  return worker.on("error", () => {});
}
