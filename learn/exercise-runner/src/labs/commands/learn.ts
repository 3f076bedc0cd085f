import {
  getCorrectAnswer,
  isCorrect,
  type Missing,
  nextLab,
  type Question,
  type Run,
  replay,
} from "@flotilla/exercises/labs";
import { HostLoad, type LoadSummary } from "@flotilla/process";
import { LabError } from "../errors.ts";
import type { HostLabEnvironment } from "../host/host-environment.ts";
import type { FoundLab } from "../lab/catalog.ts";
import { getCurrentLab, journalAt } from "../lab/prepare.ts";
import { getProgress } from "../lab/progress.ts";
import type { Journal } from "../record/journal.ts";
import { ProgressTracker } from "../run/progress-tracker.ts";
import { watch } from "../run/watch.ts";
import type { Screen } from "../screen/screen.ts";
import type { Command, CommandDeps } from "./command.ts";

/** How long a one-shot check observes the cluster before it reports a step as incomplete. */
const OBSERVE_MS = 1_500;
/** Timeout for the observer's start and the step's command, which are slow on a loaded host. */
const COMMAND_TIMEOUT_MS = 20_000;

function open(labEnv: HostLabEnvironment): { found: FoundLab; journal: Journal } {
  const { dir, journal, preparing, isEnding } = getCurrentLab(labEnv);
  if (labEnv.isAlive(preparing)) throw new LabError((messages) => messages.stillPreparing);
  if (preparing || isEnding) throw new LabError((messages) => messages.incomplete);
  return { found: labEnv.load(dir), journal: journalAt(labEnv, journal) };
}

/**
 * Prints completed steps and what the current step requires. Exits with 0 only if the lab is
 * complete.
 */
export const status: Command = async ({ labEnv, screen, input, signal }) => {
  const { found, journal } = open(labEnv);
  const { config } = labEnv;
  const steps = found.lab.spec.steps.length;
  const shown = labEnv.shownStep(journal.path);

  if (config.watch && shown < steps) {
    const finished = await watch(
      { labEnv, screen, input: config.terminal ? input : undefined, signal },
      found,
      journal,
    );
    return finished ? 0 : 1;
  }

  const result = await checkOnce(labEnv, found, journal);
  const run = replay(found.lab, journal.read());
  if (config.json) {
    const names = found.lab.spec.steps.map(({ name }) => name);
    screen.raw(
      `${JSON.stringify({ lab: found.lab.name, step: names[run.step] ?? null, done: names.slice(0, run.step), missing: result.missing }, null, 2)}\n`,
    );
    return run.step === steps ? 0 : 1;
  }

  printProgress(labEnv, screen, found, journal, shown, run);
  if (run.step === steps) return 0;

  printMissing(screen, result);
  return 1;
};

/** Says why the current step isn't complete. */
function printMissing(screen: Screen, { missing, unobserved, load }: CheckResult): void {
  for (const kind of new Set(missing.map((each) => each.kind))) {
    // The state is unknown if the cluster could not be observed.
    const text =
      kind === "state" && unobserved.length > 0
        ? screen.messages.unobserved(unobserved.join("; "))
        : screen.messages.missing[kind];
    screen.printMarkdown(`▸ ${text}`);
  }
  if (load.isBusy) screen.printMarkdown(screen.messages.busy(load));
}

interface CheckResult {
  missing: Missing[];
  /** Sources that could not be observed. */
  unobserved: string[];
  load: LoadSummary;
}

/** Gives the observer time to notice what the learner has just done. */
async function checkOnce(
  labEnv: HostLabEnvironment,
  { lab }: FoundLab,
  journal: Journal,
): Promise<CheckResult> {
  const load = new HostLoad(labEnv.deps.clock);
  const tracker = new ProgressTracker(labEnv, lab, journal);
  const beganMs = labEnv.deps.clock.now();
  const isDone = (run: Run) => run.step === lab.spec.steps.length;
  const isUpToDate = () => {
    const { report } = tracker;
    return report !== undefined && (report.commandStartedMs ?? beganMs) >= beganMs;
  };
  try {
    await tracker.until(isDone, AbortSignal.timeout(OBSERVE_MS));
    await tracker.until(
      (run) => isDone(run) || isUpToDate(),
      AbortSignal.timeout(COMMAND_TIMEOUT_MS),
    );
    const unobserved = tracker.report?.unobserved ?? [];
    return { missing: tracker.missing(), unobserved, load: load.summary() };
  } finally {
    load.stop();
  }
}

/**
 * Waits briefly until the correct answers to these questions are known. Resolves to
 * the run's state.
 */
async function waitForCorrectAnswers(
  labEnv: HostLabEnvironment,
  { lab }: FoundLab,
  journal: Journal,
  questions: readonly Question[],
): Promise<Run> {
  const isKnown = (run: Run) =>
    questions.every((question) => getCorrectAnswer(question, run) !== undefined);
  const tracker = new ProgressTracker(labEnv, lab, journal);
  await tracker.until(isKnown, AbortSignal.timeout(OBSERVE_MS));
  return tracker.run;
}

/** Prints the explanations of the steps from `shown` on that are complete, and then what is next. */
function printProgress(
  labEnv: HostLabEnvironment,
  screen: Screen,
  found: FoundLab,
  journal: Journal,
  shown: number,
  run: Run,
): void {
  labEnv.setShownStep(journal.path, run.step);
  for (let step = shown; step < run.step; step++) screen.done(found, step, run);
  if (run.step < found.lab.spec.steps.length) {
    screen.step(found, run);
  } else {
    screen.finished(run, nextLab(getProgress(labEnv), found.lab.name));
  }
}

/** Prints the next step if an accepted answer has completed this one, and else what it still needs. */
async function leadOn(
  { labEnv, screen }: CommandDeps,
  found: FoundLab,
  journal: Journal,
  shown: number,
): Promise<void> {
  const result = await checkOnce(labEnv, found, journal);
  const run = replay(found.lab, journal.read());
  if (run.step > shown) {
    printProgress(labEnv, screen, found, journal, shown, run);
  } else {
    printMissing(screen, result);
    screen.printMarkdown(screen.messages.seeStatus);
  }
}

/** Answers questions of the current step: `flotilla lab answer leader=cp2 seconds=1`. */
export const answer: Command = async (deps) => {
  const { labEnv, screen } = deps;
  const { found, journal } = open(labEnv);
  const run = replay(found.lab, journal.read());
  const shown = labEnv.shownStep(journal.path);
  const { predict = [], ask = [] } = found.lab.spec.steps[run.step] ?? {};

  const submitted: { question: Question; value: string }[] = [];
  for (const argument of labEnv.config.args) {
    const [, name = argument, value = ""] = /^(\w+)=(.*)$/s.exec(argument) ?? [];
    const question = [...predict, ...ask].find((each) => each.name === name);
    if (!question || value.trim() === "") {
      throw new LabError(
        screen.messages.noQuestion(
          name,
          [...predict, ...ask].map((each) => `${each.name}=…`).join(" "),
        ),
      );
    }
    journal.append([{ atMs: labEnv.deps.clock.now(), type: "answered", question: name, value }]);
    if (ask.includes(question)) submitted.push({ question, value });
  }

  if (submitted.length === 0) {
    screen.printMarkdown(screen.messages.predicted);
    await leadOn(deps, found, journal, shown);
    return 0;
  }

  const later = await waitForCorrectAnswers(
    labEnv,
    found,
    journal,
    submitted.map(({ question }) => question),
  );
  const graded = submitted.map(({ question, value }) => ({
    question,
    value,
    actual: getCorrectAnswer(question, later),
  }));
  const wrong = graded.filter(
    ({ question, value, actual }) => actual !== undefined && !isCorrect(value, actual, question),
  );
  const isGraded = graded.every(({ actual }) => actual !== undefined);

  if (wrong.length > 0) {
    const questions = wrong.map(({ question }) => `\`${question.name}\``).join(", ");
    screen.printMarkdown(screen.messages.wrongAnswers(questions));
    return 1;
  }

  screen.printMarkdown(isGraded ? screen.messages.right : screen.messages.ungraded);
  await leadOn(deps, found, journal, shown);
  return 0;
};

/** Prints the next hint for the current step, after those already shown. */
export const hint: Command = async (deps) => {
  const { labEnv, screen } = deps;
  const { found, journal } = open(labEnv);
  const index = replay(found.lab, journal.read()).step;
  const step = found.lab.spec.steps[index];
  // A learner who has completed the step in the meantime needs the next one, and not its hint.
  if (!step || index > labEnv.shownStep(journal.path)) return status(deps);
  journal.append([{ atMs: labEnv.deps.clock.now(), type: "hinted", step: step.name }]);
  screen.hints(found, replay(found.lab, journal.read()), "all");
  return 0;
};
