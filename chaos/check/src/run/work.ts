// Finds out whether the work that an application has acknowledged gets done.
import type { Pod, Stored } from "@flotilla/api";
import { assert, type Clock, errorMessage, sleep, withTimeout } from "@flotilla/base";
import { durationToMs, locatePod } from "@flotilla/chaos-experiment";
import {
  type Control,
  createHttpSender,
  fillId,
  isReady,
  type RequestDeps,
  withLastLine,
} from "@flotilla/chaos-runner";
import type { Copy } from "../copies/copies.ts";
import type { Processed } from "../input/config.ts";
import { findOwner, isPlacedAs, type Request, toHttpTarget } from "../model/application.ts";
import type { Job, WorkRecord } from "../model/records.ts";

const CONCURRENCY = 4;
const POLL_INTERVAL_MS = 1000;
/** A backlog is waited for while it shrinks, but no longer than this. */
const MAX_WAIT_MS = 300_000;
const RECOUNT_RETRIES = 3;
const NOT_FOUND = 404;

/** How often an ID has been processed. "done" is at least once, if the application doesn't count. */
export type Runs = number | "done";

/** @throws Error if the application doesn't say */
export type CountRuns = (id: string) => Promise<Runs>;

export interface WorkDeps {
  clock: Clock;
  control: Pick<Control, "execInPod">;
  requests: RequestDeps;
  requestTimeoutMs: number;
  listPods: () => Stored<Pod>[];
  signal: AbortSignal;
}

/** Reads a positive answer. One that is only a number is the count, unless it repeats the ID. */
function parseCount(text: string, id: string): Runs {
  const answer = text.trim();
  return /^\d{1,6}$/.test(answer) && answer !== id ? Number(answer) : "done";
}

async function askByRequest(request: Request, { placement }: Copy, deps: WorkDeps) {
  const target = toHttpTarget(request, placement);
  const { send, close } = await createHttpSender(target, CONCURRENCY, deps.requests);
  const countRuns: CountRuns = async (id) => {
    const { status, text } = await withTimeout(deps.clock, deps.requestTimeoutMs, (signal) =>
      send(id, signal),
    );
    if (status === NOT_FOUND) return 0;
    if (status >= 300) throw new Error(`HTTP ${status}`);
    const { contains } = request;
    return contains && !text.includes(fillId(contains, id)) ? 0 : parseCount(text, id);
  };
  return { countRuns, close };
}

function askByCommand(
  exec: NonNullable<Processed["exec"]>,
  { placement, workloads }: Copy,
  deps: WorkDeps,
) {
  const workload = workloads.find(({ id }) => id === exec.workload);
  const countRuns: CountRuns = async (id) => {
    const pod = deps
      .listPods()
      .find(
        (each) => workload && isPlacedAs(workload, placement, findOwner(each)) && isReady(each),
      );
    if (!pod) throw new Error(`${exec.workload} has no ready pod`);

    const { exitCode, output } = await deps.control.execInPod({
      pod: locatePod(pod),
      container: exec.container ?? pod.spec.containers[0]?.name ?? "",
      command: exec.command.map((argument) => fillId(argument, id)),
      timeoutMs: deps.requestTimeoutMs,
    });
    // grep exits with 1 if it finds nothing, but other programs print an error then.
    const isEmpty = ["", "0"].includes(output.trim());
    if (isEmpty && exitCode <= 1) return 0;
    if (exitCode !== 0) throw new Error(withLastLine(`exit code ${exitCode}`, output));
    return parseCount(output, id);
  };
  return { countRuns, close() {} };
}

/**
 * Asks about jobs until all are done, or no more has been done for `timeoutMs`. If the application
 * counts, that takes at least `timeoutMs`, because queues only deliver a job again after a delay.
 */
export async function followJobs(
  jobs: readonly Job[],
  countRuns: CountRuns,
  timeoutMs: number,
  { clock, signal }: Pick<WorkDeps, "clock" | "signal">,
): Promise<WorkRecord> {
  const startMs = clock.monotonic();
  const counts = new Map<Job, Runs | Error>();
  /** Resolves to an error if some of the jobs got no answer. */
  const askAbout = async (selected: readonly Job[]): Promise<Error | undefined> => {
    const queue = selected.values();
    const work = async () => {
      for (const job of queue) {
        signal.throwIfAborted();
        const count = await countRuns(job).catch(
          (cause) => new Error(errorMessage(cause), { cause }),
        );
        if (!(count instanceof Error) || !isDone(job)) counts.set(job, count);
        // Each of the other questions might wait for its timeout too.
        if (count instanceof Error) return count;
      }
      return undefined;
    };
    const errors = await Promise.all(Array.from({ length: CONCURRENCY }, work));
    return errors.find((error) => error !== undefined);
  };
  const getCount = (job: Job) => {
    const count = counts.get(job);
    if (count === "done") return 1;
    return count instanceof Error ? undefined : count;
  };
  const isDone = (job: Job) => (getCount(job) ?? 0) > 0;

  let pending = jobs;
  let progressedMs = startMs;
  let isStalled = false;
  for (let round = 0; pending.length > 0 && !isStalled; round++) {
    if (clock.monotonic() - startMs > MAX_WAIT_MS) break;
    if (round > 0) await sleep(clock, POLL_INTERVAL_MS, signal);
    const askedMs = clock.monotonic();
    await askAbout(pending);

    const remaining = pending.filter((job) => !isDone(job));
    if (remaining.length < pending.length) progressedMs = clock.monotonic();
    isStalled = askedMs - progressedMs >= timeoutMs;
    pending = remaining;
  }

  const counted = jobs.filter((job) => isDone(job) && counts.get(job) !== "done");
  let recountError: Error | undefined;
  if (counted.length > 0) {
    await sleep(clock, Math.max(0, startMs + timeoutMs - clock.monotonic()), signal);
    recountError = await askAbout(counted);
    for (let retries = 0; recountError && retries < RECOUNT_RETRIES; retries++) {
      await sleep(clock, POLL_INTERVAL_MS, signal);
      recountError = await askAbout(counted);
    }
  }

  const error = pending.map((job) => counts.get(job)).find((count) => count instanceof Error);
  const lost = isStalled ? pending.filter((job) => getCount(job) === 0) : [];
  const backlog = `${pending.length} jobs were still waiting after ${MAX_WAIT_MS / 1000} s; lower perSecond`;
  return {
    acknowledged: jobs.length,
    lost,
    duplicated: jobs.filter((job) => (getCount(job) ?? 0) > 1),
    timeoutMs,
    ...(recountError && {
      problem: `\`processed\` failed while duplicates were counted: ${recountError.message}`,
    }),
    ...(pending.length > lost.length && {
      problem: error ? `\`processed\` failed: ${error.message}` : backlog,
    }),
  };
}

/** Asks an application's copies about their work, as the check file's `processed` says. */
export class WorkTracker {
  private readonly config: Processed;
  private readonly request: Request | undefined;
  private readonly deps: WorkDeps;

  /** @param request the destination of `config.request` */
  constructor(config: Processed, request: Request | undefined, deps: WorkDeps) {
    this.config = config;
    this.request = request;
    this.deps = deps;
  }

  /** Waits for the jobs that a copy has acknowledged. */
  async follow(jobs: readonly Job[], copy: Copy): Promise<WorkRecord> {
    const { countRuns, close } = await this.connect(copy);
    return followJobs(jobs, countRuns, durationToMs(this.config.timeout), this.deps).finally(close);
  }

  /**
   * Checks that a copy has done each of some jobs once, and doesn't claim one that it never got.
   * @throws Error otherwise
   */
  async requireDone(jobs: readonly Job[], copy: Copy): Promise<void> {
    const { lost, duplicated, problem } = await this.follow(jobs, copy);
    if (problem) throw new Error(problem);
    for (const [found, state] of [
      [lost, "weren't processed"],
      [duplicated, "were processed more than once"],
    ] as const) {
      if (found.length > 0) {
        throw new Error(
          `without any fault, ${found.length} of ${jobs.length} acknowledged jobs ${state}, such as ${found[0]}`,
        );
      }
    }

    const { countRuns, close } = await this.connect(copy);
    const unsent = this.deps.requests.createId();
    if ((await countRuns(unsent).finally(close)) !== 0) {
      throw new Error(
        `\`processed\` says that ${unsent} was processed, although it was never sent`,
      );
    }
  }

  private async connect(copy: Copy): Promise<{ countRuns: CountRuns; close: () => void }> {
    const { exec } = this.config;
    if (exec) return askByCommand(exec, copy, this.deps);
    assert(this.request, "`processed` has either a request or a command");
    return askByRequest(this.request, copy, this.deps);
  }
}
