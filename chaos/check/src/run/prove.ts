import type { KubeObject } from "@flotilla/api";
import { applyPatch, canApply } from "../copies/relocate.ts";
import type { Scenario } from "../model/scenario.ts";
import {
  type Finding,
  identifyCause,
  listFindingIds,
  listFindings,
  listFlaws,
  type Proof,
  type ScenarioResult,
} from "./result.ts";

/**
 * The maximum number of rounds of patches. A fix may reveal the next flaw: once a workload has two
 * replicas, it may need a PodDisruptionBudget, and then a preStop hook.
 */
const MAX_ROUNDS = 3;

export interface ProveDeps {
  /** Runs scenarios on new copies of these objects. */
  rerun: (
    objects: readonly KubeObject[],
    scenarios: readonly Scenario[],
  ) => Promise<ScenarioResult[]>;
  onRound: (findings: readonly Finding[]) => void;
}

/** Returns whether a scenario has shown a finding, or could be broken by its patch. */
const isAffected = ({ scenarios, cause }: Finding, { name, type, target }: Scenario): boolean =>
  scenarios.includes(name) || type === "drain" || (type === "rollout" && target === cause.workload);

/**
 * Decides whether a patch is proved: its finding must be gone from all affected scenarios, and no
 * unexplained failure or blocked operation may be new or worse.
 */
function judge(
  finding: Finding,
  known: readonly Finding[],
  results: readonly ScenarioResult[],
): Proof {
  const affected = results.filter(({ scenario }) => isAffected(finding, scenario));
  const after = affected.find(({ scenario }) => scenario === finding.result.scenario);

  const problems = affected
    .map((result) => {
      const { name } = result.scenario;
      if (result.verdict === "inconclusive" && finding.scenarios.includes(name)) {
        return `${name} is inconclusive: ${result.remark}`;
      }
      if (listFindingIds(result).includes(finding.id)) return `${name} still has it`;

      const harm = listFlaws(result).find((cause) => {
        const before = known.find(({ id }) => id === identifyCause(cause, result.scenario));
        const isWorse = !before || cause.failures.length > before.cause.failures.length;
        return ["unknown", "operation-blocked"].includes(cause.name) && isWorse;
      });
      return harm ? `in ${name}, ${harm.text}` : undefined;
    })
    .filter((problem) => problem !== undefined);
  return { isProved: problems.length === 0, after, problem: problems[0] };
}

/**
 * Applies the patches of all findings together, and repeats the scenarios that they affect. It
 * sets their `proof`, and appends the findings that were hidden behind them.
 */
export async function proveFixes(
  findings: Finding[],
  scenarios: readonly Scenario[],
  original: readonly KubeObject[],
  { rerun, onRound }: ProveDeps,
): Promise<void> {
  let objects = original;

  for (let round = 0; round < MAX_ROUNDS; round++) {
    const pending: Finding[] = [];
    for (const finding of findings) {
      const { patches = [], accepted } = finding.cause;
      if (finding.proof || accepted || patches.length === 0) continue;

      if (patches.every((patch) => canApply(objects, patch))) {
        objects = patches.reduce(applyPatch, objects);
        pending.push(finding);
      } else {
        const problem = "the manifests don't have the object to change";
        finding.proof = { isProved: false, after: undefined, problem };
      }
    }
    if (pending.length === 0) return;

    onRound(pending);
    const results = await rerun(
      objects,
      scenarios.filter((scenario) => pending.some((finding) => isAffected(finding, scenario))),
    );
    for (const finding of pending) finding.proof = judge(finding, findings, results);

    // Stop if a patch doesn't work. The user won't apply it, so any further findings would be about
    // manifests that the user will never run.
    if (pending.some(({ proof }) => !proof?.isProved)) return;
    const known = findings.map(({ id }) => id);
    const revealed = listFindings(results).filter(({ id }) => !known.includes(id));
    findings.push(...revealed.map((finding) => ({ ...finding, wasHidden: true })));
  }
}
