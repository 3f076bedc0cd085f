import { sleep } from "@flotilla/base";
import {
  advance,
  getNamespace,
  type Lab,
  type Missing,
  missingIn,
  type Run,
  replay,
} from "@flotilla/exercises/labs";
import type { LabEnvironment } from "../lab/environment.ts";
import { LabWatcher } from "../observe/lab-watcher.ts";
import type { Journal } from "../record/journal.ts";

/** The longest interval between two checks if nothing changes. */
export const POLL_INTERVAL_MS = 100;

/**
 * Watches the cluster and records the learner's progress in the journal. While another process is
 * the watcher, this one only reads the journal, because duplicate probes would interfere with each
 * other.
 */
export class ProgressTracker {
  private readonly labEnv: LabEnvironment;
  private readonly lab: Lab;
  private readonly journal: Journal;
  private readonly finishesSteps: boolean;
  private labWatcher: LabWatcher | undefined;
  private followed = -1;
  private wake = new AbortController();

  /**
   * @param finishesSteps if false, only facts are recorded, and another command completes the step
   *   and reports it
   */
  constructor(labEnv: LabEnvironment, lab: Lab, journal: Journal, { finishesSteps = true } = {}) {
    this.finishesSteps = finishesSteps;
    this.labEnv = labEnv;
    this.lab = lab;
    this.journal = journal;
  }

  get run(): Run {
    return replay(this.lab, this.journal.read());
  }

  /** Checks the cluster repeatedly until `isSatisfied` returns true for the run. */
  async until(isSatisfied: (run: Run) => boolean, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.wake = new AbortController();
      const run = this.check();
      if (isSatisfied(run)) return;
      await sleep(this.labEnv.deps.clock, POLL_INTERVAL_MS, this.wake.signal);
    }
  }

  private check(): Run {
    const before = this.run;
    if (!this.labEnv.claimWatch()) {
      this.stopWatching();
      return before;
    }
    this.labWatcher ??= this.observe(before);
    const step = this.lab.spec.steps[before.step];
    if (step && this.followed !== before.step) {
      this.followed = before.step;
      this.labWatcher.follow(step);
    }
    if (this.labWatcher.ready) {
      const entries = advance(this.lab, before, this.labWatcher.observation());
      this.journal.append(entries.filter(({ type }) => this.finishesSteps || type !== "done"));
    }
    return this.run;
  }

  private observe({ values }: Run): LabWatcher {
    const namespace = getNamespace(this.lab.name);
    const scripts = this.labEnv.scripts(namespace, values);
    const { api, control, deps, httpGet } = this.labEnv;
    return new LabWatcher(
      { ...deps, api, control, httpGet, scripts, namespace, values },
      this.lab,
      () => this.wake.abort(),
    );
  }

  private stopWatching(): void {
    this.labWatcher?.close();
    this.labWatcher = undefined;
    this.followed = -1;
  }

  /** Returns whether the step's command has produced output since observation started. */
  get hasOutput(): boolean {
    return this.labWatcher?.hasOutput ?? true;
  }

  /** Returns whether every source of the current step has been polled once. */
  get hasStarted(): boolean {
    return this.labWatcher?.hasStarted ?? false;
  }

  /** Returns the currently unavailable sources. */
  get unobserved(): string[] {
    return this.labWatcher?.unobserved ?? [];
  }

  /** Returns what the current step still requires. */
  missing(): Missing[] {
    const { run } = this;
    const step = this.lab.spec.steps[run.step];
    const nothing = { atMs: this.labEnv.deps.clock.now(), objects: {} };
    return step ? missingIn(step, run, this.labWatcher?.observation() ?? nothing) : [];
  }

  close(): void {
    this.stopWatching();
    this.labEnv.releaseWatch();
  }
}
