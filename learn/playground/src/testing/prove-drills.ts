// Usage: npm test -- --drills [CAUSE | TOPIC …] [--seed N] [--only solution | shortcuts]
// [--combinations N] [--timeout SECONDS]. Does what `flotilla drill test` does, in the playground's
// cluster and in virtual time.
import { parseArgs } from "node:util";
import {
  describeCluster,
  planTrials,
  runTrial,
  trialText,
} from "@flotilla/exercise-runner/drills/core";
import { DrillCluster, drillCatalog } from "./drill-cluster.ts";

const { values, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    only: { type: "string" },
    combinations: { type: "string" },
    timeout: { type: "string", default: "30" },
  },
});
const only = (["solution", "shortcuts"] as const).find((part) => part === values.only);
if (only !== values.only) throw new Error("--only must be solution or shortcuts");
const symptomTimeoutMs = Number(values.timeout) * 1000;
const combinations = values.combinations === undefined ? undefined : Number(values.combinations);

const catalog = drillCatalog();
let cluster = await DrillCluster.start(catalog);
const { size } = await cluster.until(describeCluster(cluster.env));
const { trials, skipped } = planTrials(catalog, size, {
  names,
  seed: Number(values.seed),
  only,
  combinations,
  symptomTimeoutMs,
});
let failed = 0;
for (const trial of trials) {
  const result = await cluster.until(runTrial(cluster.env, trial, symptomTimeoutMs));
  console.log(trialText(result));
  if (result.problem === undefined) continue;
  failed++;
  cluster = await DrillCluster.start(catalog); // the failed trial may have left it broken
}
console.log(
  `${trials.length - failed} of ${trials.length} passed. ${skipped.length} causes need a real cluster.`,
);
process.exit(failed > 0 || trials.length === 0 ? 1 : 0);
