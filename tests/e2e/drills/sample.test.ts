// Proves the solutions of a few causes in virtual time. The commit chooses them, so a run can be
// repeated, and all causes are covered over time. DRILL_SAMPLE_SEED repeats another commit's sample.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { describe, test } from "node:test";
import { planTrials, runTrial, type Trial, trialText } from "@flotilla/exercise-runner/drills/core";
import { DrillCluster, drillCatalog } from "../../../learn/playground/src/testing/drill-cluster.ts";

const SAMPLE_SIZE = 8;
const PLAYGROUND = { controlPlanes: 1, workers: 2, realNodes: false, nodeDisks: false };
const OPTIONS = { names: [], seed: 1, only: "solution", symptomTimeoutMs: 30_000 } as const;

const seed =
  process.env["DRILL_SAMPLE_SEED"] ??
  spawnSync("git", ["rev-parse", "HEAD"], { encoding: "utf8" }).stdout.slice(0, 12);

describe(`the causes of DRILL_SAMPLE_SEED=${seed}`, () => {
  const catalog = drillCatalog();
  const rank = ({ title }: Trial) => hash("sha256", `${seed} ${title}`, "buffer");
  const { trials } = planTrials(catalog, PLAYGROUND, OPTIONS);
  const sample = trials.toSorted((a, b) => rank(a).compare(rank(b))).slice(0, SAMPLE_SIZE);

  for (const trial of sample) {
    test(trial.title, async () => {
      // With its own cluster, a cause's result doesn't depend on the rest of the sample.
      const cluster = await DrillCluster.start(catalog);
      const result = await cluster.until(runTrial(cluster.env, trial, OPTIONS.symptomTimeoutMs));
      assert.equal(result.problem, undefined, trialText(result));
    });
  }
});
