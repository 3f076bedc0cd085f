import { sleep } from "@flotilla/base";
import { type Lab, type Missing, missingIn, type Run, replay } from "@flotilla/exercises/labs";
import type { LabEnvironment, ObserverReport } from "../lab/environment.ts";
import { isObservable } from "../observe/observer.ts";
import type { Journal } from "../record/journal.ts";

/** How often commands read the journal and the observer's report. */
export const POLL_INTERVAL_MS = 100;

/** Reads the learner's progress, which the lab's observer records. */
export class ProgressTracker {
  private readonly labEnv: LabEnvironment;
  private readonly lab: Lab;
  private readonly journal: Journal;

  constructor(labEnv: LabEnvironment, lab: Lab, journal: Journal) {
    this.labEnv = labEnv;
    this.lab = lab;
    this.journal = journal;
  }

  get run(): Run {
    return replay(this.lab, this.journal.read());
  }

  /** Returns the observer's latest report about the current step, if there is one yet. */
  get report(): ObserverReport | undefined {
    const report = this.labEnv.observerReport();
    const isCurrent = report?.journal === this.journal.path && report.step === this.run.step;
    return isCurrent ? report : undefined;
  }

  /**
   * Waits until `isSatisfied` returns true for the run, and meanwhile keeps the observer running.
   * @throws LabError if the observer crashes
   */
  async until(isSatisfied: (run: Run) => boolean, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const { run } = this;
      if (run.step < this.lab.spec.steps.length && isObservable(this.labEnv.activeLab())) {
        this.labEnv.startObserver();
      }
      if (isSatisfied(run)) return;
      await sleep(this.labEnv.deps.clock, POLL_INTERVAL_MS, signal);
    }
  }

  /** Returns what the current step still requires. */
  missing(): Missing[] {
    const { run } = this;
    const step = this.lab.spec.steps[run.step];
    if (!step) return [];
    const nothing = { atMs: this.labEnv.deps.clock.now(), objects: {} };
    const answers = missingIn(step, run, nothing).filter(({ kind }) => kind !== "state");
    return this.report?.isStateMissing === false ? answers : [...answers, { kind: "state" }];
  }
}
