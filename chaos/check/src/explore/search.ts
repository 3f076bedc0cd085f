import { type Clock, errorMessage, formatDuration } from "@flotilla/base";
import type { Experiment } from "@flotilla/chaos-experiment";
import { durationToMs, readExperiment } from "@flotilla/chaos-experiment";
import type { FileOutcome, Verdict } from "@flotilla/chaos-runner";
import { formatCount } from "@flotilla/chaos-runner";
import { type CatalogFault, touchesNodes } from "./catalog.ts";
import { drawSchedules } from "./draw.ts";
import { experimentFile, type Source } from "./experiment-file.ts";
import { type FaultSchedule, scheduleLines } from "./schedule.ts";
import { shrink } from "./shrink.ts";
import { classifyTrial, type Failure, type Trial } from "./trial.ts";

export interface SearchConfig {
  source: Source;
  catalog: readonly CatalogFault[];
  /** The snapshot that is restored before a schedule runs alone. */
  snapshot: string;
  seed: number;
  /** No schedule is drawn after this time. Shrinking and repeating a failure come on top. */
  durationMs: number;
  /** How often the smallest failing schedule is repeated. */
  repeats: number;
}

/** Copies of the application, on which schedules run at the same time. */
export interface SearchLanes {
  count: number;
  /**
   * Runs an experiment on a lane's copy.
   * @param lane a number from 1 to `count`
   * @throws Error if the copy doesn't start
   */
  run(lane: number, experiment: Experiment, text: string): Promise<FileOutcome>;
  /** Forgets the copies after a restore has deleted them. A later run deploys another. */
  forgetCopies(): void;
}

export interface SearchDeps {
  clock: Clock;
  /** The lanes for parallel runs. Without them, each schedule runs alone. */
  lanes?: SearchLanes | undefined;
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

/** A schedule with the seed of its run, and its position among all that were drawn. */
interface Drawn {
  schedule: FaultSchedule;
  seed: number;
  number: number;
}

/** A schedule that has failed. */
interface Found extends Drawn {
  failure: Failure;
  result: FileOutcome;
}

interface TrialResult {
  trial: Trial;
  result: FileOutcome;
}

type Schedules = Generator<FaultSchedule, never>;

const MAX_SHRINK_RUNS = 30;
/** How many schedules each lane runs between two that hit a node, for which all lanes must wait. */
const SCHEDULES_PER_LANE = 4;
/**
 * How often a failed schedule is rerun alone. Incorrect data often depends on timing, so it gets
 * more than one chance to reappear.
 */
const MAX_CONFIRMATIONS = 3;
/** If this many runs in a row end before their first fault, the next ones would too. */
const MAX_FALSE_STARTS = 3;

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
  /** The counts of the drawn schedules that didn't fail. */
  private readonly totals = { passed: 0, inconclusive: 0, passedFaults: 0 };
  /**
   * The failures that haven't occurred alone. An outage is dismissed if its schedule passes then,
   * since the other runs may have caused it. They can't cause incorrect data.
   */
  private readonly unconfirmed = new Map<Found, "dismissed" | "undecided">();
  private hasHitNodes = false;
  private drawnCount = 0;
  private falseStarts = 0;
  /** Whether the application itself is as in the snapshot, or has passed all runs since. */
  private isOriginalIntact = true;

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
    const lines = [
      `Found after ${foundAfter}, in schedule ${first.number} of seed ${this.config.seed}`,
      `The smallest schedule that failed${caveat ? ` (${caveat})` : ""}:`,
      ...scheduleLines(smallest.schedule).map((line) => `  ${line}`),
      reproduction,
      ...this.listUnconfirmed(),
    ];
    this.deps.print(
      `\nFAILED: ${smallest.failure.reason}\n${lines.map((line) => `  ${line}\n`).join("")}`,
    );
    this.keep(smallest, reproduction);
    return "failed";
  }

  private async findFailure(): Promise<Found | undefined> {
    const { lanes } = this.deps;
    let found = lanes && (await this.searchInParallel(lanes));

    // Also if the copies have stopped working.
    const schedules = this.drawFrom(this.config.catalog);
    while (!found && this.hasTime()) found = await this.runAlone(this.draw(schedules));
    return found && this.keep(found);
  }

  /**
   * Searches for a failure by running schedules on several copies of the application at once.
   *
   *   copy 1     | pods | pods | pods | pods |       |
   *   copy 2     | pods | pods | pods | pods |       | …
   *   original   |                           | nodes |
   *
   * These runs disturb each other, and don't start from the snapshot. So a failure only counts once
   * it has occurred alone.
   */
  private async searchInParallel(lanes: SearchLanes): Promise<Found | undefined> {
    const { catalog } = this.config;
    const onPods = catalog.filter((fault) => !touchesNodes(fault));
    const onNodes = catalog.filter(touchesNodes);
    const podSchedules = this.drawFrom(onPods);
    const nodeSchedules = onNodes.length > 0 && this.drawFrom(catalog, onNodes);

    // The first round is short, so that a short search also has a fault of a node.
    for (let perLane = 1; this.hasTime(); perLane = SCHEDULES_PER_LANE) {
      const quota = nodeSchedules ? lanes.count * perLane : Infinity;
      const { suspects, problem } = await this.runOnCopies(lanes, podSchedules, quota);
      const found = await this.confirmAny(suspects);
      if (found) return found;

      if (problem && this.hasTime()) {
        this.print(`Continuing with one schedule at a time, because ${problem}`);
      }
      if (problem) break;

      const onNode =
        nodeSchedules && this.hasTime() && (await this.runOnOriginal(this.draw(nodeSchedules)));
      if (onNode) return onNode;
    }
    return undefined;
  }

  /** Runs up to `quota` schedules, and starts no more once one has failed. */
  private async runOnCopies(lanes: SearchLanes, schedules: Schedules, quota: number) {
    const suspects: Found[] = [];
    let problem: string | undefined;
    let falseStarts = 0;
    let left = quota;

    const work = async (lane: number) => {
      while (left-- > 0 && suspects.length === 0 && !problem && this.hasTime()) {
        const drawn = this.draw(schedules);
        const { experiment, text } = this.prepare(drawn);
        const result = await lanes.run(lane, experiment, text);

        const trial = classifyTrial(result.outcome);
        this.printSchedule(`Schedule ${drawn.number}, on copy ${lane}`, drawn, trialText(trial));
        const suspect = this.count(drawn, { trial, result });
        if (suspect) suspects.push(suspect);

        falseStarts = hasInjected(result) ? 0 : falseStarts + 1;
        if (falseStarts >= MAX_FALSE_STARTS) {
          problem = "runs on copies end before their first fault";
        }
      }
    };
    const numbers = Array.from({ length: lanes.count }, (_, i) => i + 1);
    await Promise.all(
      numbers.map((lane) =>
        work(lane).catch((error) => {
          if (this.deps.signal.aborted) return;
          this.print(`Copy ${lane} doesn't work: ${errorMessage(error)}`);
          problem = "a copy has failed";
        }),
      ),
    );

    // Incorrect data is worse than an outage.
    suspects.sort((a, b) => Number(isOutage(a)) - Number(isOutage(b)));
    return { suspects, problem };
  }

  private async runAlone(drawn: Drawn): Promise<Found | undefined> {
    return this.count(drawn, await this.run(`Schedule ${drawn.number}`, drawn));
  }

  /**
   * Runs a schedule on the original. It avoids restoring the snapshot, which deletes the copies.
   */
  private async runOnOriginal(drawn: Drawn): Promise<Found | undefined> {
    if (!this.isOriginalIntact) return this.runAlone(drawn);

    const title = `Schedule ${drawn.number}, on the original`;
    const suspect = this.count(drawn, await this.run(title, drawn, { restores: false }));
    return suspect && this.confirmAny([suspect]);
  }

  /** Resolves to the first failure that occurs again, or else to any other of these runs. */
  private async confirmAny(suspects: readonly Found[]): Promise<Found | undefined> {
    let other: Found | undefined;
    for (const suspect of suspects) this.unconfirmed.set(suspect, "undecided");

    for (const suspect of suspects) {
      for (let i = 0; i < MAX_CONFIRMATIONS && !this.isStopped(); i++) {
        const { trial, result } = await this.run(
          `Confirming schedule ${suspect.number} alone`,
          suspect,
        );
        if (trial.verdict === "failed") {
          const found = {
            ...suspect,
            failure: sameFailure(trial, suspect) ?? trial.failures[0],
            result,
          };
          if (isOutage(suspect) || found.failure.kind === suspect.failure.kind) {
            this.unconfirmed.delete(suspect);
            return found;
          }
          other ??= found;
        } else if (trial.verdict === "passed" && isOutage(suspect)) {
          this.unconfirmed.set(suspect, "dismissed");
          break;
        }
      }
    }
    return other;
  }

  /** Adds a drawn schedule to the totals, unless it has failed. */
  private count(drawn: Drawn, { trial, result }: TrialResult): Found | undefined {
    if (trial.verdict === "failed") return { ...drawn, failure: trial.failures[0], result };
    this.totals[trial.verdict]++;
    if (trial.verdict === "passed") this.totals.passedFaults += drawn.schedule.length;
    return undefined;
  }

  private drawFrom(faults: readonly CatalogFault[], finalFaults: CatalogFault[] = []): Schedules {
    const { maxFaults, maxDuration } = this.config.source.experiment.spec.explore;
    const limits = { maxFaults, maxDurationSeconds: Math.floor(durationToMs(maxDuration) / 1000) };
    return drawSchedules(faults, limits, this.config.seed, finalFaults);
  }

  private draw(schedules: Schedules): Drawn {
    const seed = this.config.seed + this.drawnCount;
    return { schedule: schedules.next().value, seed, number: ++this.drawnCount };
  }

  /** Finds the smallest schedule that fails. The caveat is set if a smaller one may fail too. */
  private async shrinkFailure(first: Found): Promise<{ smallest: Found; caveat?: string }> {
    const shrinker = shrink(first.schedule);
    let smallest = first;
    let undecided = 0;
    let isRetry = false;
    let next = shrinker.next();

    for (let runs = 0; !next.done; runs++) {
      if (this.isStopped() || runs === MAX_SHRINK_RUNS) {
        return { smallest, caveat: `shrinking stopped after ${formatCount(runs, "run")}` };
      }
      const schedule = next.value;
      const { trial, result } = await this.run("Shrinking", { ...first, schedule });

      // An inconclusive run doesn't tell whether the schedule fails, so it gets a second one.
      isRetry = trial.verdict === "inconclusive" && !isRetry;
      if (isRetry) continue;
      if (trial.verdict === "inconclusive") undecided++;

      const failure = sameFailure(trial, first);
      if (failure) smallest = this.keep({ ...first, schedule, failure, result });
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
      const title = `Repeating, ${i + 1} of ${repeats}`;
      trials.push((await this.run(title, { ...found, seed: found.seed + i })).trial);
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
    const isClean = passed > 0 && ![...this.unconfirmed.values()].includes("undecided");
    const verdict = this.isStopped() ? "aborted" : isClean ? "passed" : "inconclusive";
    const unconfirmed = this.listUnconfirmed();
    const isPartial = !this.hasHitNodes && this.config.catalog.some(touchesNodes);
    const remarks = [...unconfirmed, ...(isPartial ? ["No power failure or drain has run"] : [])];
    const why =
      this.falseStarts >= MAX_FALSE_STARTS
        ? `${MAX_FALSE_STARTS} runs in a row ended before their first fault; `
        : "";
    this.deps.print(
      `\n${verdict.toUpperCase()}: ${why}no failure was ${unconfirmed.length > 0 ? "confirmed" : "found"} in ${this.elapsed()} with seed ${this.config.seed}\n` +
        `  Passed: ${formatCount(passed, "schedule")} with ${formatCount(passedFaults, "fault")}\n` +
        `  Inconclusive: ${formatCount(inconclusive, "schedule")}\n` +
        remarks.map((line) => `  ${line}\n`).join(""),
    );
    return verdict;
  }

  private listUnconfirmed(): string[] {
    return [...this.unconfirmed.keys()].map(
      ({ number, failure }) => `Not confirmed alone: in schedule ${number}, ${failure.reason}`,
    );
  }

  /** Runs a schedule on the application itself. */
  private async run(title: string, drawn: Drawn, { restores = true } = {}): Promise<TrialResult> {
    this.printSchedule(title, drawn);
    const { experiment, text } = this.prepare(drawn);
    if (restores) {
      experiment.spec.snapshot = this.config.snapshot;
      this.deps.lanes?.forgetCopies();
    }
    const result = await this.deps.run(experiment, text);

    const trial = classifyTrial(result.outcome);
    this.falseStarts = hasInjected(result) ? 0 : this.falseStarts + 1;
    this.hasHitNodes ||= drawn.schedule.some(({ fault }) => touchesNodes(fault));
    this.isOriginalIntact = trial.verdict === "passed";
    this.print(trialText(trial));
    return { trial, result };
  }

  /**
   * Builds a schedule's experiment from the text that would be saved. They only differ in the
   * snapshot, because the saved file is for the user's cluster.
   */
  private prepare({ schedule, seed }: Drawn): { experiment: Experiment; text: string } {
    const text = experimentFile(this.config.source, schedule, seed);
    const experiment = readExperiment(text, "the schedule");
    experiment.spec.runs = 1;
    experiment.spec.snapshot = undefined;
    return { experiment, text };
  }

  /** Prints a schedule, and its result if it has already run. */
  private printSchedule(title: string, { schedule }: Drawn, result?: string): void {
    this.print([`${title}:`, ...scheduleLines(schedule)].join(`\n${" ".repeat(12)}`));
    if (result) this.print(result);
  }

  private print(line: string): void {
    this.deps.print(`${this.elapsed().padStart(8)}  ${line}\n`);
  }

  private hasTime(): boolean {
    return !this.isStopped() && this.deps.clock.monotonic() - this.startMs < this.config.durationMs;
  }

  private keep(found: Found, reproduction?: string): Found {
    const { source, seed } = this.config;
    const comments = [
      `Found by flotilla chaos explore with seed ${seed}: ${found.failure.reason}`,
      ...(reproduction ? [reproduction] : []),
    ];
    const header = comments.map((comment) => `# ${comment.replaceAll(/\s+/g, " ")}.\n`).join("");
    this.deps.keep(header + experimentFile(source, found.schedule, found.seed), found.result);
    return found;
  }

  private isStopped(): boolean {
    return this.deps.signal.aborted || this.falseStarts >= MAX_FALSE_STARTS;
  }

  private elapsed(): string {
    return formatDuration(1000 * Math.floor((this.deps.clock.monotonic() - this.startMs) / 1000));
  }
}

const isOutage = ({ failure }: Found): boolean => failure.kind === "unavailable";

const hasInjected = ({ outcome }: FileOutcome): boolean =>
  outcome.runs.some(({ impacts }) => impacts.length > 0);

const sameFailure = (trial: Trial, { failure }: Found): Failure | undefined =>
  trial.verdict === "failed" ? trial.failures.find(({ kind }) => kind === failure.kind) : undefined;

function trialText(trial: Trial): string {
  if (trial.verdict === "passed") return "passed";
  return `${trial.verdict}: ${trial.verdict === "failed" ? trial.failures[0].reason : trial.reason}`;
}
