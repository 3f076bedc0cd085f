// Attacks on the graded steps of labs: a wrong attempt must not complete its step, and a different
// but right one must.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse, stringify } from "yaml";

/** What a student types instead of a step's commands. */
export interface Attempt {
  lab: number;
  step: string;
  isRight: boolean;
  what: string;
  run: string;
}

export const readAttempts = (path: string): Attempt[] => parse(readFileSync(path, "utf8"));

export const describeAttempt = ({ lab, step, isRight, what }: Attempt): string =>
  `lab ${lab} ${isRight ? "accepts" : "rejects"} this in the step ${step}: ${what}`;

/** Returns the text of a lab.yaml in which a script is the solution of a step. */
export function withSolution(labFile: string, step: string, solution: string): string {
  const file = parse(labFile);
  const index = file.spec.steps.findIndex(({ name }: { name: string }) => name === step);
  // These fields are about the commands in the step's text.
  const { answers, blanks, claims, mayFail, waitBefore, ...kept } = file.spec.steps[index];
  file.spec.steps[index] = { ...kept, solution };
  return stringify(file);
}

/** @param problem why the lab couldn't be played to its end, or "" if it could */
export function assertGrade({ step, isRight }: Attempt, problem: string): void {
  const isIncomplete = problem.includes(`step "${step}" was not done`);

  // The attempts answer no questions, so only the cluster's state counts.
  assert.equal(
    isIncomplete && problem.includes('"kind":"state"'),
    !isRight,
    problem || "completed",
  );
  assert.ok(isIncomplete || problem === "", problem);
}
