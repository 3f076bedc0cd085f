import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { type Lab, nextLab, type Run } from "@flotilla/exercises/labs";
import { HostLoad } from "@flotilla/process";
import type { HostLabEnvironment } from "../host/host-environment.ts";
import type { FoundLab } from "../lab/catalog.ts";
import { getProgress } from "../lab/progress.ts";
import type { Journal } from "../record/journal.ts";
import type { Screen } from "../screen/screen.ts";
import { ProgressTracker } from "./progress-tracker.ts";

export interface WatchDeps {
  labEnv: HostLabEnvironment;
  screen: Screen;
  /** The learner's input, or undefined if not interactive. */
  input: Readable | undefined;
  signal: AbortSignal;
}

/**
 * Shows each step and reads answers until the lab is complete or stopped. Resolves to whether it is
 * complete.
 */
export async function watch(
  { labEnv, screen, input, signal }: WatchDeps,
  found: FoundLab,
  journal: Journal,
): Promise<boolean> {
  const { lab } = found;
  const tracker = new ProgressTracker(labEnv, lab, journal);
  const lineReader = input && createInterface({ input });
  lineReader?.on("line", (line) => handleLine(line.trim(), tracker.run));
  const write = (
    entry: { type: "answered"; question: string; value: string } | { type: "hinted"; step: string },
  ) => journal.append([{ atMs: labEnv.deps.clock.now(), ...entry }]);
  const handleLine = (line: string, run: Run) => {
    const step = lab.spec.steps[run.step];
    if (!step || line === "") return;
    const question = openQuestion(lab, run, tracker);
    if (line === "?") {
      write({ type: "hinted", step: step.name });
    } else if (question) {
      write({ type: "answered", question, value: line });
    } else {
      screen.printMarkdown(screen.messages.secondTerminal);
    }
  };

  /** Host load during the current step. */
  let load = new HostLoad(labEnv.deps.clock);
  let shown: Run | undefined;
  const show = (run: Run) => {
    if (labEnv.activeLab()?.journal !== journal.path) return true;
    const before = shown;
    shown = run;
    const last = lab.spec.steps.length;

    const firstUnshown = before?.step ?? labEnv.shownStep(journal.path);
    if (before?.step !== run.step) labEnv.setShownStep(journal.path, run.step);
    for (let step = firstUnshown; step < run.step; step++) {
      screen.done(found, step, run);
      const summary = load.summary();
      if (summary.isBusy && lab.spec.steps[step]?.probes.length) {
        screen.printMarkdown(screen.messages.busy(summary));
      }
      load.stop();
      load = new HostLoad(labEnv.deps.clock);
    }
    if (run.step === last) {
      screen.finished(run, nextLab(getProgress(labEnv), lab.name));
      return true;
    }

    if (before?.step !== run.step) {
      screen.step(found, run);
      if (input) screen.printMarkdown(screen.messages.askHint);
    } else if (hintsRead(run) > hintsRead(before)) {
      screen.hints(found, run, "last");
    } else if (
      tries(run) > tries(before) &&
      tracker.missing().some(({ kind }) => kind === "wrong-answer")
    ) {
      screen.printMarkdown(screen.messages.wrong);
    } else if (tries(run) === tries(before)) {
      return false;
    }

    const question = input && openQuestion(lab, run, tracker);
    if (question) screen.raw(`${question}> `);
    return false;
  };
  try {
    await tracker.until(show, signal);
    return tracker.run.step === lab.spec.steps.length;
  } finally {
    load.stop();
    lineReader?.close();
  }
}

const sum = (counts: Iterable<number>): number =>
  [...counts].reduce((total, count) => total + count, 0);
const hintsRead = (run: Run): number => sum(run.hints.values());
const tries = (run: Run): number => sum([...run.answers.values()].map((answer) => answer.tries));

/** Returns the current step's first question that is unanswered or answered incorrectly. */
function openQuestion({ spec }: Lab, run: Run, tracker: ProgressTracker): string | undefined {
  const { predict = [], ask = [] } = spec.steps[run.step] ?? {};
  const open = tracker
    .missing()
    .filter((missing) => "question" in missing)
    .map(({ question }) => question);
  return [...predict, ...ask].find(({ name }) => open.includes(name))?.name;
}
