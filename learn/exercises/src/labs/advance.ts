import { isCorrect } from "./answers.ts";
import type { Observation } from "./expression.ts";
import { getCorrectAnswer } from "./grading.ts";
import type { Entry, Run } from "./journal.ts";
import type { Lab, Step } from "./lab.ts";

/**
 * Returns the journal entries that follow from an observation: newly available facts, and
 * completion of the current step.
 */
export function advance(lab: Lab, run: Run, observation: Observation): Entry[] {
  const step = lab.spec.steps[run.step];
  if (!step) return [];
  const { atMs } = observation;
  const entries: Entry[] = [];
  const next: Run = { ...run, recorded: { ...run.recorded }, at: { ...run.at } };
  for (const { name, value, when } of step.record) {
    const variables = buildVariables(next, observation);
    if (name in next.recorded) continue;
    // Facts are recorded in order, so a pod's recovery can't be recorded before its loss.
    if (when && when.evaluate(variables) !== true) break;
    const found = rounded(value.evaluate(variables));
    if (found === undefined) break;
    next.recorded[name] = found;
    next.at[name] = (atMs - run.startedMs) / 1000;
    entries.push({ atMs, type: "recorded", name, value: found });
  }
  if (missingIn(step, next, observation).length === 0) {
    entries.push({ atMs, type: "done", step: step.name });
  }
  return entries;
}

/** What is still missing in a step. */
export type Missing = { kind: "answer" | "wrong-answer"; question: string } | { kind: "state" };

/** Lists what the current step still requires. */
export function missingIn(
  { record, predict, ask, done }: Step,
  run: Run,
  observation: Observation,
): Missing[] {
  const missing: Missing[] = [];
  for (const question of [...predict, ...ask]) {
    const answer = run.answers.get(question.name)?.value;
    const actual = ask.includes(question) ? getCorrectAnswer(question, run) : answer;
    if (answer === undefined) {
      missing.push({ kind: "answer", question: question.name });
    } else if (actual !== undefined && !isCorrect(answer, actual, question)) {
      missing.push({ kind: "wrong-answer", question: question.name });
    }
  }
  // An answer can be graded only once the correct value has been recorded.
  const isGraded = ask.every((question) => getCorrectAnswer(question, run) !== undefined);
  const isSatisfied =
    isGraded && (done === undefined || done.evaluate(buildVariables(run, observation)) === true);
  if (!isSatisfied || record.some(({ name }) => !(name in run.recorded))) {
    missing.push({ kind: "state" });
  }
  return missing;
}

const buildVariables = (
  { startedMs, values: my, recorded, at }: Run,
  { atMs, objects, ...observed }: Observation,
) => ({
  ...objects,
  ...observed,
  now: (atMs - startedMs) / 1000,
  my,
  recorded,
  at,
});

/** Rounds a number to two decimals for display. Other values are returned unchanged. */
const rounded = (value: unknown): unknown =>
  typeof value === "number" ? Math.round(value * 100) / 100 : value;
