// Attacks the graded steps of labs, in the playground's cluster: a wrong attempt must not complete
// its step, and a different but right one must.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse, stringify } from "yaml";
import type { LabFiles } from "../../../learn/playground/src/labs/classroom.ts";
import { LabCluster } from "../../../learn/playground/src/testing/lab-cluster.ts";
import { labFiles } from "../../../learn/playground/src/testing/lab-files.ts";

interface Attempt {
  lab: number;
  step: string;
  isRight: boolean;
  what: string;
  run: string;
}

const ATTEMPTS: Attempt[] = parse(
  readFileSync(join(import.meta.dirname, "lab-attempts.yaml"), "utf8"),
);

/** Makes the attempt the solution of its step. */
function withAttempt(files: LabFiles, { lab, step, run }: Attempt): LabFiles {
  const dir = Object.keys(files)
    .find((path) => Number.parseInt(path, 10) === lab)!
    .split("/")[0];
  const path = `${dir}/lab.yaml`;
  const file = parse(files[path]!);
  const index = file.spec.steps.findIndex(({ name }: { name: string }) => name === step);
  const { answers, blanks, mayFail, waitBefore, ...kept } = file.spec.steps[index];
  file.spec.steps[index] = { ...kept, solution: run };
  return { ...files, [path]: stringify(file) };
}

for (const attempt of ATTEMPTS) {
  const { lab, step, isRight, what } = attempt;
  test(`lab ${lab} ${isRight ? "accepts" : "rejects"} this in the step ${step}: ${what}`, async () => {
    const cluster = await LabCluster.start(1, withAttempt(labFiles(), attempt));
    const problem = (await cluster.play(cluster.labs([String(lab)])[0]!)) ?? "";
    const isIncomplete = problem.startsWith(`step "${step}" was not done`);

    // The attempts answer no questions, so only the cluster's state counts.
    assert.equal(isIncomplete && problem.includes('"kind":"state"'), !isRight, problem);
    assert.ok(isIncomplete || problem === "", problem);
  });
}
