import { type Clock, formatDuration } from "@flotilla/base";
import { readExperiment } from "../experiment/read.ts";
import type { Experiment } from "../experiment/types.ts";
import { durationToMs } from "../kinds/duration.ts";
import type { Verdict } from "../measure/verdict.ts";
import type { FileOutcome } from "../run-file.ts";
import type { CatalogFault } from "./catalog.ts";
import { drawSchedules } from "./draw.ts";
import { experimentFile, type Source } from "./experiment-file.ts";
import { type FaultSchedule, scheduleLines } from "./schedule.ts";
import { shrink } from "./shrink.ts";
import { classifyTrial, type Failure, type Trial } from "./trial.ts";

export interface SearchConfig {
  source: Source;
  catalog: readonly CatalogFault[];
  snapshot: string;
  seed: number;
  /** No schedule is drawn after this time. Shrinking and repeating a failure come on top. */
  durationMs: number;
  /** How often the smallest failing schedule is repeated. */
  repeats: number;
}

export interface SearchDeps {
  clock: Clock;
  /**
   * Performs the experiment's only run.
   * @param text its file
   */
  run: (experiment: Experiment, text: string) => Promise<FileOutcome>;
  /**
   * Saves an experiment file that fails, in place of the previous one. It is called at once, so
   * that an interruption loses nothing.
   */
  keep: (text: string, result: FileOutcome) => void;
  print: (text: string) => void;
  signal: AbortSignal;
}

/** A schedule that has failed. */
interface Found {
  schedule: FaultSchedule;
  seed: number;
  failure: Failure;
  result: FileOutcome;
}

const MAX_SHRINK_RUNS = 30;
/** If this many runs in a row end before their first fault, the next ones would too. */
const MAX_FALSE_STARTS = 3;

export const formatCount = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;

/**
 * Runs schedules until one fails, shrinks that one, and repeats it. Prints its progress and a
 * summary.
 */
export function search(config: SearchConfig, deps: SearchDeps): Promise<Verdict> {
  return new Search(config, deps).finish();
}

class Search {
  private readonly config: SearchConfig;
  private readonly deps: SearchDeps;
  private readonly startMs: number;
  /** Of the schedules that were drawn. */
  private readonly totals = { passed: 0, inconclusive: 0, passedFaults: 0 };
  private falseStarts = 0;

  constructor(config: SearchConfig, deps: SearchDeps) {
    this.config = config;
    this.deps = deps;
    this.startMs = deps.clock.monotonic();
  }

  async finish(): Promise<Verdict> {
    const first = await this.findFailure();
    if (!first) return this.reportNoFailure();
    const foundAfter = this.elapsed();
    const { smallest, caveat } = await this.shrinkFailure(first);
    const reproduction = await this.repeat(smallest);
    const { passed, inconclusive } = this.totals;
    const lines = [
      `Found after ${foundAfter}, in schedule ${passed + inconclusive + 1} of seed ${this.config.seed}`,
      `The smallest schedule that failed${caveat ? ` (${caveat})` : ""}:`,
      ...scheduleLines(smallest.schedule).map((line) => `  ${line}`),
      reproduction,
    ];
    this.deps.print(
      `\nFAILED: ${smallest.failure.reason}\n${lines.map((line) => `  ${line}\n`).join("")}`,
    );
    this.keep(smallest, reproduction);
    return "failed";
  }

  private async findFailure(): Promise<Found | undefined> {
    const { catalog, source, durationMs } = this.config;
    const { maxFaults, maxDuration } = source.experiment.spec.explore;
    const schedules = drawSchedules(
      catalog,
      { maxFaults, maxDurationSeconds: Math.floor(durationToMs(maxDuration) / 1000) },
      this.config.seed,
    );
    for (
      let i = 0;
      !this.isStopped() && this.deps.clock.monotonic() - this.startMs < durationMs;
      i++
    ) {
      const schedule = schedules.next().value;
      const seed = this.config.seed + i;
      const { trial, result } = await this.run(`Schedule ${i + 1}`, schedule, seed);
      if (trial.verdict === "failed")
        return this.keep({ schedule, seed, failure: trial.failures[0], result });
      this.totals[trial.verdict]++;
      if (trial.verdict === "passed") this.totals.passedFaults += schedule.length;
    }
    return undefined;
  }

  /** @returns with a caveat if a smaller schedule may fail too */
  private async shrinkFailure(first: Found): Promise<{ smallest: Found; caveat?: string }> {
    const shrinker = shrink(first.schedule);
    let smallest = first;
    let undecided = 0;
    let isRetry = false;
    let next = shrinker.next();

    for (let runs = 0; !next.done; runs++) {
      if (this.isStopped() || runs === MAX_SHRINK_RUNS)
        return { smallest, caveat: `shrinking stopped after ${formatCount(runs, "run")}` };
      const schedule = next.value;
      const { trial, result } = await this.run("Shrinking", schedule, first.seed);

      // An inconclusive run doesn't tell whether the schedule fails, so it gets a second one.
      isRetry = trial.verdict === "inconclusive" && !isRetry;
      if (isRetry) continue;
      if (trial.verdict === "inconclusive") undecided++;

      const failure = sameFailure(trial, first);
      if (failure) smallest = this.keep({ schedule, seed: first.seed, failure, result });
      next = shrinker.next(failure !== undefined);
    }

    return {
      smallest,
      ...(undecided > 0 && {
        caveat: `inconclusive: ${formatCount(undecided, "smaller schedule")}`,
      }),
    };
  }

  /**
   * Runs the schedule as `flotilla chaos run --runs` would. Resolves to a sentence that says how
   * often it has failed in the same way.
   */
  private async repeat(found: Found): Promise<string> {
    const { repeats } = this.config;
    const trials: Trial[] = [];
    for (let i = 0; i < repeats && !this.isStopped(); i++) {
      trials.push(
        (await this.run(`Repeating, ${i + 1} of ${repeats}`, found.schedule, found.seed + i)).trial,
      );
    }
    const conclusive = trials.filter(({ verdict }) => verdict !== "inconclusive");
    const others =
      trials.length > conclusive.length
        ? `, not counting ${formatCount(trials.length - conclusive.length, "inconclusive run")}`
        : "";
    if (conclusive.length === 0) return "It is unknown how often it reproduces";
    return `Reproduced in ${conclusive.filter((trial) => sameFailure(trial, found)).length} of ${formatCount(conclusive.length, "run")}${others}`;
  }

  private reportNoFailure(): Verdict {
    const { passed, inconclusive, passedFaults } = this.totals;
    const verdict = this.isStopped() ? "aborted" : passed > 0 ? "passed" : "inconclusive";
    const why =
      this.falseStarts >= MAX_FALSE_STARTS
        ? `${MAX_FALSE_STARTS} runs in a row ended before their first fault; `
        : "";
    this.deps.print(
      `\n${verdict.toUpperCase()}: ${why}no failure was found in ${this.elapsed()} with seed ${this.config.seed}\n` +
        `  Passed: ${formatCount(passed, "schedule")} with ${formatCount(passedFaults, "fault")}\n` +
        `  Inconclusive: ${formatCount(inconclusive, "schedule")}\n`,
    );
    return verdict;
  }

  private async run(
    title: string,
    schedule: FaultSchedule,
    seed: number,
  ): Promise<{ trial: Trial; result: FileOutcome }> {
    const { source, snapshot } = this.config;
    const print = (line: string) => this.deps.print(`${this.elapsed().padStart(8)}  ${line}\n`);
    print([`${title}:`, ...scheduleLines(schedule)].join(`\n${" ".repeat(12)}`));
    // What runs is read from the text that would be saved, so that the two can't differ.
    const text = experimentFile(source, schedule, snapshot, seed);
    const experiment = readExperiment(text, "the schedule");
    experiment.spec.runs = 1;
    const result = await this.deps.run(experiment, text);
    this.falseStarts = result.outcome.runs.some(({ proofs }) => proofs.length > 0)
      ? 0
      : this.falseStarts + 1;
    const trial = classifyTrial(result.outcome);
    print(trialText(trial));
    return { trial, result };
  }

  private keep(found: Found, reproduction?: string): Found {
    const { source, snapshot, seed } = this.config;
    const comments = [
      `Found by flotilla chaos explore with seed ${seed}: ${found.failure.reason}`,
      ...(reproduction ? [reproduction] : []),
    ];
    const header = comments.map((comment) => `# ${comment.replaceAll(/\s+/g, " ")}.\n`).join("");
    this.deps.keep(
      header + experimentFile(source, found.schedule, snapshot, found.seed),
      found.result,
    );
    return found;
  }

  private isStopped(): boolean {
    return this.deps.signal.aborted || this.falseStarts >= MAX_FALSE_STARTS;
  }

  private elapsed(): string {
    return formatDuration(1000 * Math.floor((this.deps.clock.monotonic() - this.startMs) / 1000));
  }
}

const sameFailure = (trial: Trial, { failure }: Found): Failure | undefined =>
  trial.verdict === "failed" ? trial.failures.find(({ kind }) => kind === failure.kind) : undefined;

function trialText(trial: Trial): string {
  if (trial.verdict === "passed") return "passed";
  return `${trial.verdict}: ${trial.verdict === "failed" ? trial.failures[0].reason : trial.reason}`;
}
