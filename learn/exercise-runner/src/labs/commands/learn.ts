import { sleep } from "@flotilla/base";
import {
  getCorrectAnswer,
  isCorrect,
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
/** Timeout for the step's command, which takes longer on a loaded host. */
const COMMAND_TIMEOUT_MS = 20_000;

function open(labEnv: HostLabEnvironment): { found: FoundLab; journal: Journal } {
  const { dir, journal, preparing } = getCurrentLab(labEnv);
  if (labEnv.isAlive(preparing)) throw new LabError((messages) => messages.stillPreparing);
  if (preparing) throw new LabError((messages) => messages.subPathError);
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
  const before = replay(found.lab, journal.read());

  if (config.watch && before.step < steps) {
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

  printProgress(labEnv, screen, found, before, run);
  if (run.step === steps) return 0;

  printMissing(screen, found, run, result);
  return 1;
};

/** Says why the current step isn't complete. */
function printMissing(screen: Screen, found: FoundLab, run: Run, result: CheckResult): void {
  const { missing, unobserved, load } = result;
  for (const kind of new Set(missing.map((each) => each.kind))) {
    // The state is unknown if the cluster could not be observed.
    const text =
      kind === "state" && unobserved.length > 0
        ? screen.messages.unobserved(unobserved.join("; "))
        : screen.messages.missing[kind];
    screen.printMarkdown(`▸ ${text}`);
  }
  if (load.isBusy) screen.printMarkdown(screen.messages.busy(load));
  if (found.lab.spec.steps[run.step]?.probes.length) screen.printMarkdown(screen.messages.measured);
}

interface CheckResult {
  missing: ReturnType<ProgressTracker["missing"]>;
  /** Sources that could not be observed. */
  unobserved: string[];
  load: LoadSummary;
}

/** Observes the cluster briefly, unless another process is already watching the lab. */
async function checkOnce(
  labEnv: HostLabEnvironment,
  { lab }: FoundLab,
  journal: Journal,
): Promise<CheckResult> {
  const load = new HostLoad(labEnv.deps.clock);
  if (labEnv.isWatched) {
    await sleep(labEnv.deps.clock, OBSERVE_MS / 3);
    load.stop();
    return { missing: [], unobserved: [], load: load.summary() };
  }
  const tracker = new ProgressTracker(labEnv, lab, journal);
  try {
    const isDone = (run: Run) => run.step === lab.spec.steps.length;
    await tracker.until(isDone, AbortSignal.timeout(OBSERVE_MS));
    await tracker.until(
      (run) => isDone(run) || tracker.hasOutput,
      AbortSignal.timeout(COMMAND_TIMEOUT_MS),
    );
    return { missing: tracker.missing(), unobserved: tracker.unobserved, load: load.summary() };
  } finally {
    load.stop();
    tracker.close();
  }
}

/**
 * Observes the cluster briefly, until the correct answers to these questions are known. Resolves to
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
  // Another watcher may have completed the step already, so the journal is always read.
  const tracker = new ProgressTracker(labEnv, lab, journal, { finishesSteps: false });
  try {
    await tracker.until(isKnown, AbortSignal.timeout(OBSERVE_MS));
    return tracker.run;
  } finally {
    tracker.close();
  }
}

function printProgress(
  labEnv: HostLabEnvironment,
  screen: Screen,
  found: FoundLab,
  before: Run,
  run: Run,
): void {
  for (let step = before.step; step < run.step; step++) screen.done(found, step, run);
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
  before: Run,
): Promise<void> {
  const result = await checkOnce(labEnv, found, journal);
  const run = replay(found.lab, journal.read());
  if (run.step > before.step) {
    printProgress(labEnv, screen, found, before, run);
  } else {
    printMissing(screen, found, run, result);
    screen.printMarkdown(screen.messages.seeStatus);
  }
}

/** Answers questions of the current step: `flotilla lab answer leader=cp2 seconds=1`. */
export const answer: Command = async (deps) => {
  const { labEnv, screen } = deps;
  const { found, journal } = open(labEnv);
  const run = replay(found.lab, journal.read());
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
    await leadOn(deps, found, journal, run);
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
    screen.printMarkdown(screen.messages.wrong);
    return 1;
  }

  screen.printMarkdown(isGraded ? screen.messages.right : screen.messages.ungraded);
  await leadOn(deps, found, journal, run);
  return 0;
};

/** Prints the next hint for the current step, after those already shown. */
export const hint: Command = async ({ labEnv, screen }) => {
  const { found, journal } = open(labEnv);
  const step = found.lab.spec.steps[replay(found.lab, journal.read()).step];
  if (!step) return status({ labEnv, screen, input: process.stdin, signal: AbortSignal.abort() });
  journal.append([{ atMs: labEnv.deps.clock.now(), type: "hinted", step: step.name }]);
  screen.hints(found, replay(found.lab, journal.read()), "all");
  return 0;
};
