import { isCorrect } from "./answers.ts";
import type { Run } from "./journal.ts";
import type { Lab, Question, Step } from "./lab.ts";

export interface Verdict {
  question: Question;
  answer: string;
  /** The actual value in this run. */
  actual: unknown;
  right: boolean;
}

/** Returns the correct answer to a question, or undefined if it has not been recorded yet. */
export const getCorrectAnswer = (question: Question, { values: my, recorded, at }: Run): unknown =>
  question.is.evaluate({ my, recorded, at });

/** Grades all predictions whose actual value is known. */
export function gradePredictions(lab: Lab, run: Run): Verdict[] {
  const verdicts: Verdict[] = [];
  for (const question of lab.spec.steps.flatMap(({ predict }) => predict)) {
    const answer = run.answers.get(question.name)?.value;
    const actual = getCorrectAnswer(question, run);
    if (answer === undefined || actual === undefined) continue;
    verdicts.push({ question, answer, actual, right: isCorrect(answer, actual, question) });
  }
  return verdicts;
}

/** Returns the predictions that this step resolved. */
export function verdictsOfStep(lab: Lab, run: Run, step: number): Verdict[] {
  const before = gradePredictions(lab, withoutFactsFrom(lab.spec.steps.slice(step), run)).map(
    ({ question }) => question.name,
  );
  const until = gradePredictions(lab, withoutFactsFrom(lab.spec.steps.slice(step + 1), run));
  return until.filter(({ question }) => !before.includes(question.name));
}

/** Returns the run as it was before these steps had recorded anything. */
function withoutFactsFrom(steps: readonly Step[], run: Run): Run {
  const later = new Set(steps.flatMap(({ record }) => record.map(({ name }) => name)));
  const keep = <T>(facts: Record<string, T>) =>
    Object.fromEntries(Object.entries(facts).filter(([name]) => !later.has(name)));
  return { ...run, recorded: keep(run.recorded), at: keep(run.at) };
}
