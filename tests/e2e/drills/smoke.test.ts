// Validates all files in `learn/drills/`, and proves one cause in the playground's cluster. The suite
// proves the others.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  describeCluster,
  planTrials,
  runTrial,
  trialText,
} from "@flotilla/exercise-runner/drills/core";
import { DrillCluster, drillCatalog } from "../../../learn/playground/src/testing/drill-cluster.ts";

const OPTIONS = {
  names: ["service-selector"],
  seed: 1,
  only: "solution",
  symptomTimeoutMs: 2000,
} as const;

test("there are at least 60 causes, a third of them on nodes and in the control plane, and each symptom has one", () => {
  const { causes, symptoms } = drillCatalog();
  const belowTheApi = causes.filter(({ topic }) =>
    ["nodes", "control-plane", "etcd"].includes(topic),
  );
  assert.ok(
    causes.length >= 60 && 3 * belowTheApi.length >= causes.length,
    `${belowTheApi.length} of ${causes.length}`,
  );
  assert.deepEqual(
    new Set(causes.map(({ symptom }) => symptom)),
    new Set(symptoms.map(({ name }) => name)),
  );
});

test("the drills' files are valid, and a cause breaks the application until it is repaired", async () => {
  const cluster = await DrillCluster.start(drillCatalog());
  const { size } = await cluster.until(describeCluster(cluster.env));
  const [trial] = planTrials(cluster.env.catalog, size, OPTIONS).trials;
  assert.ok(trial);
  const result = await cluster.until(runTrial(cluster.env, trial, OPTIONS.symptomTimeoutMs));
  assert.equal(result.problem, undefined, trialText(result));
});
