import { allCaptures, type Clock, errorMessage, sleep, waitFor } from "@flotilla/base";
import {
  fill,
  getCorrectAnswer,
  getNamespace,
  gradePredictions,
  isCorrect,
  parseChoices,
  type Run,
  replay,
  type Step,
} from "@flotilla/exercises/labs";
import type { FoundLab } from "../lab/catalog.ts";
import type { LabEnvironment } from "../lab/environment.ts";
import { setUpLab, tearDownLab } from "../lab/prepare.ts";
import type { Scripts } from "../lab/scripts.ts";
import type { Archive } from "../record/archive.ts";
import type { Journal } from "../record/journal.ts";
import { POLL_INTERVAL_MS, ProgressTracker } from "./progress-tracker.ts";
import { TextPlayer } from "./text-player.ts";

/** How long a step must stay incomplete before its solution runs. */
const IDLE_MS = 400;
/** Timeout for the first observation, which can be slow on a loaded host. */
const FIRST_POLL_TIMEOUT_MS = 15_000;
const CLAIM_TIMEOUT_MS = 15_000;
const CLAIM_INTERVAL_MS = 1000;

export interface SolutionOptions {
  /** Stores the journal, which is deleted afterwards. */
  archive: Archive;
  /** How long a step may take after its solution. */
  limitMs: number;
  /** How long the learner reads between two blocks of commands. Default: two seconds. */
  readingMs?: number;
  signal: AbortSignal;
  /** Gets a run that has passed all other tests. Returns what is wrong with it, if anything. */
  review?: (run: Run) => string | undefined;
}

/**
 * Solves a lab step by step, with the commands in its English text or with the steps' own scripts.
 * Resolves to a description of the failure, or undefined. Each step must be incomplete before its
 * solution and complete after it, its claims must be true, and the texts must not reference unknown
 * values.
 */
export async function runSolution(
  labEnv: LabEnvironment,
  found: FoundLab,
  options: SolutionOptions,
): Promise<string | undefined> {
  const { archive, review } = options;
  const problems: string[] = [];
  try {
    const journal = await setUpLab(labEnv, found, archive, () => {});
    const stepProblem = await runSteps(labEnv, found, journal, options);
    const run = replay(found.lab, journal.read());
    const problem = stepProblem ?? findTextErrors(labEnv, found, run) ?? review?.(run);
    if (problem) problems.push(problem);
  } catch (error) {
    problems.push(errorMessage(error));
  }

  // A cleanup often fails because a step has, so its error must not replace that step's.
  try {
    await tearDownLab(labEnv, { wait: false });
    for (const path of archive.list()) archive.remove(path);
  } catch (error) {
    problems.push(errorMessage(error));
  }
  return problems.length > 0 ? problems.join("\n") : undefined;
}

async function runSteps(
  labEnv: LabEnvironment,
  { dir, lab }: FoundLab,
  journal: Journal,
  { limitMs, readingMs = 2000, signal }: SolutionOptions,
): Promise<string | undefined> {
  const { clock } = labEnv.deps;
  const tracker = new ProgressTracker(labEnv, lab, journal);
  const scripts = labEnv.scripts(getNamespace(lab.name), tracker.run.values);
  const { sections } = labEnv.load(dir, "en").guide;
  const player = new TextPlayer(labEnv, lab, journal, tracker, signal);
  // A false claim doesn't keep the next steps from working, so all of them are reported.
  const falseClaims: string[] = [];

  const runScript = async (name: string, solution: string) => {
    const script = `${ANSWER}${fill(solution, tracker.run, "en")}`;
    const { code, output, errors } = await scripts.run(script, signal);
    if (code !== 0) {
      const printed = (errors || output).trim();
      throw new Error(`the solution of step "${name}" exited with code ${code}: ${printed}`);
    }
    journal.append(
      answersIn(output).map(([question, value]) => ({
        atMs: clock.now(),
        type: "answered",
        question,
        value,
      })),
    );
  };

  for (const [i, step] of lab.spec.steps.entries()) {
    const { name, solution, record, claims } = step;
    const isDone = (run: Run) => run.step > i;
    const stepFinished = new AbortController();
    const watching = tracker.until(isDone, AbortSignal.any([signal, stepFinished.signal]));
    watching.catch(() => {}); // it is awaited after the commands
    try {
      await waitForFirstPoll(tracker, clock, signal);
      await Promise.race([watching, sleep(clock, IDLE_MS, signal)]);
      if (isDone(tracker.run)) return `step "${name}" was done before its solution`;

      await (solution === undefined
        ? player.play(step, sections[i]!, readingMs)
        : runScript(name, solution));
      // The step's measurements may still be running after its last command.
      await Promise.race([watching, sleep(clock, limitMs, signal)]);
    } finally {
      stepFinished.abort();
      await watching;
    }

    if (!isDone(tracker.run)) {
      const unrecorded = record
        .map((one) => one.name)
        .filter((one) => !(one in tracker.run.recorded));
      const recorded =
        unrecorded.length > 0
          ? `. It did not record ${unrecorded.join(", ")}, only ${JSON.stringify(tracker.run.recorded)}`
          : "";
      return `step "${name}" was not done after its solution: ${JSON.stringify(tracker.missing())}${recorded}`;
    }

    const { values, recorded } = tracker.run;
    const claimScripts = labEnv.scripts(getNamespace(lab.name), {
      ...values,
      ...recorded,
      ...player.screen,
    });
    falseClaims.push(...(await findFalseClaims(clock, claimScripts, claims, tracker.run, signal)));
  }
  return falseClaims.length > 0 ? falseClaims.join("\n") : undefined;
}

/** Resolves to a description of each claim that doesn't become true. */
async function findFalseClaims(
  clock: Clock,
  scripts: Scripts,
  claims: Step["claims"],
  { recorded }: Run,
  signal: AbortSignal,
): Promise<string[]> {
  const problems: string[] = [];
  for (const { says, run } of claims) {
    let output = "";
    const polling = { timeoutMs: CLAIM_TIMEOUT_MS, intervalMs: CLAIM_INTERVAL_MS, signal };
    const holds = await waitFor(clock, polling, async () => {
      const result = await scripts.run(run, signal);
      output = `${result.output}${result.errors}`;
      return result.code === 0;
    });
    if (holds) continue;

    problems.push(
      `the claim "${says}" is false, with ${JSON.stringify(recorded)}\n${output}`.trim(),
    );
  }
  return problems;
}

/**
 * Waits until every source of the step has been polled once. Otherwise a step that records the
 * state before its solution could miss it and never complete.
 */
async function waitForFirstPoll(
  tracker: ProgressTracker,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const polling = { timeoutMs: FIRST_POLL_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, signal };
  await waitFor(clock, polling, () => tracker.report?.hasStarted);
}

/** Lets solutions answer questions without spawning the CLI. */
const ANSWER = `answer() { for each; do echo "answer $each"; done; }
`;
const answersIn = (output: string): [string, string][] =>
  allCaptures(/^answer (\w+)=(.*)$/gm, output, 2).map(([name, value]) => [name, value]);

/**
 * Finds predictions that can't be evaluated, and in both translations, unknown placeholders and
 * choices without one right answer.
 */
function findTextErrors(
  labEnv: LabEnvironment,
  { dir, lab }: FoundLab,
  run: Run,
): string | undefined {
  const graded = gradePredictions(lab, run).map(({ question }) => question.name);
  const ungraded = lab.spec.steps
    .flatMap(({ predict }) => predict)
    .find(({ name }) => !graded.includes(name));
  if (ungraded) return `the run doesn't show the truth for the prediction "${ungraded.name}"`;

  for (const language of ["en", "es"] as const) {
    const { guide } = labEnv.load(dir, language);
    const text = JSON.stringify(guide);
    const unknown = allCaptures(/\{\{(\w+)\}\}/g, text, 1)
      .map(([name]) => name)
      .find((name) => !(name in run.values) && !(name in run.recorded));
    if (unknown) {
      return `${language}.md names {{${unknown}}}, which is neither a value nor recorded`;
    }

    for (const question of lab.spec.steps.flatMap(({ predict, ask }) => [...predict, ...ask])) {
      const { choices } = parseChoices(
        fill(
          guide.sections
            .map(({ questions }) => questions[question.name])
            .filter((text) => text !== undefined)
            .join(),
          run,
          language,
        ),
      );
      const right = choices.filter((choice) =>
        isCorrect(choice, getCorrectAnswer(question, run), question),
      );
      if (choices.length > 0 && right.length !== 1) {
        return `${language}.md: ${right.length} choices of "${question.name}" are right, instead of one`;
      }
    }
  }

  return undefined;
}
