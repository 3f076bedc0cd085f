import type { ResultFile } from "./results.ts";
import { runSpecs, type Spec, type Suite } from "./suite.ts";

export interface Pace {
  /** How many processes of the suite run at the same time. */
  processes: number;
  /** No spec starts after this time of performance.now(). */
  untilMs: number;
  /**
   * Aborted when the user interrupts the run. The suite's processes get the same signal and exit
   * too.
   */
  interrupted: AbortSignal;
}

/**
 * Specs per process. Larger batches delay results. Smaller ones spend more time on startup and on
 * the report, which is 20 MB because it lists all specs.
 */
const BATCH = 12;

/**
 * Interleaves the names. Specs with similar names take similar time, and a batch of only slow ones
 * would finish long after the others.
 */
function interleaved(names: readonly string[]): string[] {
  const batches = Math.ceil(names.length / BATCH);
  return Array.from({ length: batches }, (_, batch) =>
    names.filter((_, at) => at % batches === batch),
  ).flat();
}

/**
 * Runs the parallel specs, then the serial ones. Specs that failed in parallel are retried
 * serially, since host load may have been the cause.
 */
export async function runAll(
  suite: Suite,
  specs: readonly Spec[],
  file: ResultFile,
  { processes, untilMs, interrupted }: Pace,
): Promise<void> {
  const parallel = specs.filter(({ serial }) => !serial).map(({ name }) => name);
  await runSome(parallel, processes);
  await runSome(
    specs.filter(({ serial }) => serial).map(({ name }) => name),
    1,
  );
  if (processes > 1) {
    await runSome(
      parallel.filter((name) => file.results.specs[name]?.state === "failed"),
      1,
    );
  }

  async function runSome(names: readonly string[], concurrency: number): Promise<void> {
    const queue = interleaved(names);
    const worker = async () => {
      while (queue.length > 0 && performance.now() < untilMs && !interrupted.aborted) {
        const batch = queue.splice(0, Math.min(BATCH, Math.ceil(queue.length / concurrency)));
        const date = new Date().toISOString().slice(0, 10);
        for (const [name, outcome] of await runSpecs(suite, batch)) {
          if (interrupted.aborted && outcome.state !== "passed") continue;
          const { state, seconds, reason } = file.add(name, outcome, date);
          const why = reason === undefined ? "" : `\n    ${reason.slice(0, 300)}`;
          console.error(`${state.padEnd(7)} ${String(seconds).padStart(4)} s  ${name}${why}`);
        }
      }
    };
    await Promise.all(Array.from({ length: Math.max(1, concurrency) }, worker));
  }
}
