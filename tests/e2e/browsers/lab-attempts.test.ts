// Attacks the graded steps of labs, in the playground's cluster.
import { join } from "node:path";
import { test } from "node:test";
import type { LabFiles } from "../../../learn/playground/src/labs/classroom.ts";
import { LabCluster } from "../../../learn/playground/src/testing/lab-cluster.ts";
import { labFiles } from "../../../learn/playground/src/testing/lab-files.ts";
import {
  type Attempt,
  assertGrade,
  describeAttempt,
  readAttempts,
  withSolution,
} from "../../support/lab-attempts.ts";

function withAttempt(files: LabFiles, { lab, step, run }: Attempt): LabFiles {
  const path = Object.keys(files).find(
    (path) => Number.parseInt(path, 10) === lab && path.endsWith("/lab.yaml"),
  )!;
  return { ...files, [path]: withSolution(files[path]!, step, run) };
}

for (const attempt of readAttempts(join(import.meta.dirname, "lab-attempts.yaml"))) {
  test(describeAttempt(attempt), async () => {
    const cluster = await LabCluster.start(1, withAttempt(labFiles(), attempt));
    assertGrade(attempt, (await cluster.play(cluster.labs([String(attempt.lab)])[0]!)) ?? "");
  });
}
