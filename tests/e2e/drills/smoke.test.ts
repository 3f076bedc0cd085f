// Validates all files in `learn/drills/`, and proves one cause in the playground's cluster. The suite
// proves the others.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
  describeCluster,
  planTrials,
  runTrial,
  trialText,
} from "@flotilla/exercise-runner/drills/core";
import {
  computeDifficulty,
  DOMAINS,
  isTask,
  isTopic,
  type Level,
  pickCauses,
  planExam,
  TOPICS,
} from "@flotilla/exercises/drills";
import { DrillCluster, drillCatalog } from "../../../learn/playground/src/testing/drill-cluster.ts";
import { ROOT } from "../../support/run.ts";

const SEEDS = Array.from({ length: 50 }, (_, seed) => seed);
const OPTIONS = {
  names: ["service-selector"],
  seed: 1,
  only: "solution",
  symptomTimeoutMs: 2000,
} as const;

test("there are at least 60 causes, a third of them on nodes and in the control plane, and each symptom has one", () => {
  const { causes, symptoms } = drillCatalog();
  const repairs = causes.filter((cause) => !isTask(cause));
  const belowTheApi = causes.filter(({ topic }) =>
    ["nodes", "control-plane", "etcd"].includes(topic),
  );
  assert.ok(
    repairs.length >= 60 && 3 * belowTheApi.length >= repairs.length,
    `${belowTheApi.length} of ${repairs.length}`,
  );
  assert.deepEqual(
    new Set(causes.map(({ symptom }) => symptom)),
    new Set(symptoms.map(({ name }) => name)),
  );
});

test("in each topic, a drill of level 3 is harder than any of level 2", () => {
  const catalog = drillCatalog();
  const topics = Object.keys(TOPICS)
    .filter(isTopic)
    .filter((topic) => !isTask({ topic }));
  for (const topic of [undefined, ...topics]) {
    const rate = (level: Level) =>
      SEEDS.map((seed) =>
        computeDifficulty(pickCauses(catalog, { seed, level, ...(topic && { topic }) })),
      );
    assert.ok(Math.min(...rate(3)) > Math.max(...rate(2)), topic);
  }
});

test("an exam has the weights of the CKA, also in the playground, and refers to labs that exist", () => {
  const catalog = drillCatalog();
  assert.ok(catalog.causes.filter(isTask).length >= 30);
  const labs = readdirSync(join(ROOT, "learn/labs")).map((name) => Number.parseInt(name, 10));

  for (const realNodes of [true, false]) {
    const size = { controlPlanes: 1, workers: 2, realNodes, nodeDisks: false };
    const { drills = [] } = planExam(catalog, 1, undefined, size) ?? {};
    for (const [name, domain] of Object.entries(DOMAINS)) {
      const share = drills.filter((drill) => drill.domain === name).length / drills.length;
      assert.equal(Math.round(100 * share), domain.weight, name);
      assert.ok(
        domain.labs.every((lab) => labs.includes(lab)),
        name,
      );
    }
  }
});

test("the drills' files are valid, and a cause breaks the application until it is repaired", async () => {
  const cluster = await DrillCluster.start(drillCatalog());
  const { size } = await cluster.until(describeCluster(cluster.env));
  const [trial] = planTrials(cluster.env.catalog, size, OPTIONS).trials;
  assert.ok(trial);
  const result = await cluster.until(runTrial(cluster.env, trial, OPTIONS.symptomTimeoutMs));
  assert.equal(result.problem, undefined, trialText(result));
});
