// Finds a rate that the application serves comfortably, and measures it there without a fault.
// Otherwise a scenario would be blamed for an overload, or for failures that happen anyway.
import { type Clock, sleep } from "@flotilla/base";
import {
  createHttpClient,
  isFailure,
  median,
  type RequestDeps,
  runOpenLoop,
  type Sample,
} from "@flotilla/chaos-runner";
import { type Baseline, type Placement, type Request, toHttpTarget } from "../model/application.ts";

const STEP_MS = 1500;
const CONTROL_MS = 5000;
/** A scenario may leave half of the pods, so a rate is only used if twice as much is served. */
const HEADROOM = 2;
/** The rates that are tried, in order, as shares of the highest. */
const RAMP = [1 / 8, 1 / 4, 1 / 2, 1];
const MIN_PER_SECOND = 1;
/** An application that the ramp has overloaded gets this many steps at a low rate to recover. */
const MAX_RECOVERY_STEPS = 20;
/** Requests are queuing if their median takes this much longer than at the lowest rate. */
const SLOWDOWN = { factor: 1.5, marginMs: 50 };
/** With a larger share of failures without any fault, a scenario's failures would be invisible. */
const MAX_FAILURE_SHARE = 0.1;
/** The number of kept-alive connections of an experiment's HTTP load. */
const KEPT_ALIVE = 10;

/** Sends requests at a fixed rate, and resolves to their results once all have ended. */
export type Measure = (perSecond: number, durationMs: number) => Promise<Sample[]>;

const getMedianMs = (samples: readonly Sample[]): number =>
  median(samples.map(({ startMs, endMs }) => endMs - startMs));

const getFailureShare = (samples: readonly Sample[]): number =>
  samples.filter(isFailure).length / samples.length;

/** Returns the highest rate of the ramp at which requests neither queue nor fail more often. */
async function findCapacity(maxPerSecond: number, measure: Measure): Promise<number> {
  const rates = RAMP.map((share) => share * maxPerSecond);
  const lowest = Math.min(2 * MIN_PER_SECOND, ...rates);
  const unloaded = await measure(lowest, STEP_MS);
  const limitMs = SLOWDOWN.factor * getMedianMs(unloaded) + SLOWDOWN.marginMs;

  // A queue only forms once the requests of a step have occupied all workers.
  const stepMs = Math.max(STEP_MS, 2 * getMedianMs(unloaded));
  const isComfortable = async (perSecond: number) => {
    const samples = await measure(perSecond, stepMs);
    const late = samples.toSorted((a, b) => a.startMs - b.startMs).slice(samples.length / 2);
    return getMedianMs(late) <= limitMs && getFailureShare(samples) <= MAX_FAILURE_SHARE;
  };

  let capacity = lowest;
  for (const perSecond of rates) {
    // Even a single thread is idle half of the time at this rate, so the next step shows enough.
    if (perSecond < maxPerSecond && perSecond * getMedianMs(unloaded) < 500) {
      capacity = perSecond;
      continue;
    }
    // A runtime may still have been compiling, or the host may have been busy.
    if (!(await isComfortable(perSecond)) && !(await isComfortable(perSecond))) break;
    capacity = perSecond;
  }
  return capacity;
}

/**
 * Chooses the rate of all scenarios, and runs the control at that rate.
 * @throws Error if too many requests fail in the control run
 */
export async function calibrate(maxPerSecond: number, measure: Measure): Promise<Baseline> {
  const capacity = await findCapacity(HEADROOM * maxPerSecond, measure);
  const perSecond = Math.max(MIN_PER_SECOND, capacity / HEADROOM);
  const samples = await measure(perSecond, CONTROL_MS);
  const wasOverloaded = capacity < HEADROOM * maxPerSecond;
  if (!wasOverloaded || getFailureShare(samples) <= MAX_FAILURE_SHARE) {
    return toBaseline(perSecond, samples);
  }

  // The last step of the ramp may have filled queues, or failed the pods' probes.
  for (let step = 0; step < MAX_RECOVERY_STEPS; step++) {
    if (getFailureShare(await measure(2 * MIN_PER_SECOND, STEP_MS)) === 0) break;
  }
  return runControl(Math.max(MIN_PER_SECOND, perSecond / 2), measure);
}

/**
 * Measures the requests without a fault.
 * @throws Error if too many fail
 */
export const runControl = async (perSecond: number, measure: Measure): Promise<Baseline> =>
  toBaseline(perSecond, await measure(perSecond, CONTROL_MS));

/**
 * Summarizes the requests of a control run.
 * @throws Error if too many have failed
 */
export function toBaseline(perSecond: number, samples: readonly Sample[]): Baseline {
  const failures = samples.filter(isFailure);
  if (getFailureShare(samples) > MAX_FAILURE_SHARE) {
    throw new Error(
      `${failures.length} of ${samples.length} requests fail without any fault, at ${perSecond} per second, the first with "${failures[0]?.error}"`,
    );
  }
  return { perSecond, requests: samples.length, failures, medianMs: getMedianMs(samples) };
}

interface LoadDeps {
  clock: Clock;
  requests: RequestDeps;
  requestTimeoutMs: number;
  signal: AbortSignal;
}

/** Returns a `Measure` that sends the same mix of requests and connections as a scenario. */
export function createLoad(
  requests: readonly Request[],
  placement: Placement,
  deps: LoadDeps,
): Measure {
  const { clock, requestTimeoutMs: timeoutMs } = deps;

  return async (perSecond, durationMs) => {
    const clients = await Promise.all(
      [0, KEPT_ALIVE].flatMap((keptAlive) =>
        requests.map((request) =>
          createHttpClient(toHttpTarget(request, placement), keptAlive, deps.requests),
        ),
      ),
    );
    let count = 0;
    const attempt = async (signal: AbortSignal) =>
      clients[count++ % clients.length]?.attempt(signal);

    const samples: Sample[] = [];
    const ended = new AbortController();
    const options = {
      startMs: clock.monotonic(),
      periodMs: 1000 / perSecond,
      timeoutMs,
      onStart: () => (sample: Sample) => void samples.push(sample),
      onSkip() {},
    };
    const running = runOpenLoop(clock, attempt, options, ended.signal);
    await sleep(clock, durationMs, deps.signal);
    ended.abort();
    await running;

    for (const client of clients) client.close();
    deps.signal.throwIfAborted();
    return samples;
  };
}
