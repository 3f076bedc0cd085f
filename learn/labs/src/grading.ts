import type { Run } from "./journal.ts";
import type { Lab, Question, Step } from "./lab.ts";

const YES = ["yes", "y", "true", "sí", "si", "s"];
const NO = ["no", "n", "false"];

/** Reads a number as people write it: "0,4", "3 s". */
function numberIn(text: string): number | undefined {
  const found = /^\s*(-?\d+(?:[.,]\d+)?)\s*[a-z%]*\s*$/i.exec(text)?.[1];
  return found === undefined ? undefined : Number(found.replace(",", "."));
}

/** Returns whether an answer matches the correct value. If that is a list, any item matches. */
export function isCorrect(answer: string, actual: unknown, within = 0): boolean {
  const text = answer.trim().toLowerCase();
  if (Array.isArray(actual)) return actual.some((each) => isCorrect(answer, each, within));
  if (typeof actual === "boolean") return (actual ? YES : NO).includes(text);
  if (typeof actual === "number") {
    const number = numberIn(text);
    return number !== undefined && Math.abs(number - actual) <= within + 1e-9;
  }
  return text === String(actual).trim().toLowerCase();
}

export interface Verdict {
  question: Question;
  answer: string;
  /** The actual value in this run. */
  actual: unknown;
  right: boolean;
}

/** Returns the correct answer to a question, or undefined if it has not been recorded yet. */
export const correctAnswerOf = (question: Question, { values: my, recorded, at }: Run): unknown =>
  question.is.evaluate({ my, recorded, at });

/** Grades all predictions whose actual value is known. */
export const verdictsOf = (lab: Lab, run: Run): Verdict[] =>
  lab.spec.steps
    .flatMap(({ predict }) => predict)
    .flatMap((question) => {
      const answer = run.answers.get(question.name)?.value;
      const actual = correctAnswerOf(question, run);
      return answer === undefined || actual === undefined
        ? []
        : [{ question, answer, actual, right: isCorrect(answer, actual, question.within) }];
    });

/** Returns the predictions that this step resolved. */
export function verdictsOfStep(lab: Lab, run: Run, step: number): Verdict[] {
  const before = verdictsOf(lab, withoutFactsFrom(lab.spec.steps.slice(step), run)).map(({ question }) => question.name);
  const until = verdictsOf(lab, withoutFactsFrom(lab.spec.steps.slice(step + 1), run));
  return until.filter(({ question }) => !before.includes(question.name));
}

/** The run as it was before these steps had recorded anything. */
function withoutFactsFrom(steps: readonly Step[], run: Run): Run {
  const later = new Set(steps.flatMap(({ record }) => record.map(({ name }) => name)));
  const keep = <T>(facts: Record<string, T>) => Object.fromEntries(Object.entries(facts).filter(([name]) => !later.has(name)));
  return { ...run, recorded: keep(run.recorded), at: keep(run.at) };
}
