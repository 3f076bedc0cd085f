// Proves the causes that need no real node, and random combinations of them, in the playground's
// cluster and in virtual time.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { planTrials, runTrial, type Trial, trialText } from "@flotilla/exercise-runner/drills/core";
import { createDrill } from "@flotilla/exercises/drills";
import { DrillCluster, drillCatalog } from "../../../learn/playground/src/testing/drill-cluster.ts";

const PLAYGROUND = { controlPlanes: 1, workers: 2, realNodes: false, nodeDisks: false };
const OPTIONS = { names: [], seed: 1, symptomTimeoutMs: 30_000 };
const COMBINATIONS = 200;

const catalog = drillCatalog();
let cluster: DrillCluster | undefined;

function prove(trial: Trial): void {
  test(trial.title, async () => {
    const current = cluster ?? (await DrillCluster.start(catalog));
    cluster = undefined; // a failed trial may leave it broken
    const result = await current.until(runTrial(current.env, trial, OPTIONS.symptomTimeoutMs));
    assert.equal(result.problem, undefined, trialText(result));
    cluster = current;
  });
}

describe("each cause", () => {
  for (const trial of planTrials(catalog, PLAYGROUND, OPTIONS).trials) prove(trial);
});

// The setup also renews healthy components, as decoys. The first seed never picks the web server.
describe("each solution with other decoys", () => {
  const { trials } = planTrials(catalog, PLAYGROUND, { ...OPTIONS, seed: 7, only: "solution" });

  test("the web server is a decoy", () => {
    const nodes = { controlPlanes: ["cp1"], workers: ["worker1", "worker2"] };
    for (const { selection } of trials) {
      const causes = catalog.causes.filter(({ name }) => selection.causes.includes(name));
      const { application } = createDrill(catalog, selection.draw, causes, nodes);
      assert.match(String(application.variables["decoys"]), /\bweb\b/);
    }
  });

  for (const trial of trials) prove(trial);
});

describe("random combinations", () => {
  const { trials } = planTrials(catalog, PLAYGROUND, { ...OPTIONS, combinations: COMBINATIONS });
  test(`there are ${COMBINATIONS} different ones`, () => assert.equal(trials.length, COMBINATIONS));
  for (const trial of trials) prove(trial);
});
