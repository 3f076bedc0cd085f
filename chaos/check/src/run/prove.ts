// Tests the hypotheses of findings, by repeating scenarios with their patches.
import type { KubeObject } from "@flotilla/api";
import { applyPatch, canApply } from "../copies/relocate.ts";
import type { Hypothesis } from "../diagnoses/diagnosis.ts";
import type { Cause } from "../diagnoses/index.ts";
import type { Scenario } from "../model/scenario.ts";
import {
  type Finding,
  findHelpfulTrial,
  identifyCause,
  isVague,
  listFindingIds,
  listFindings,
  listFlaws,
  type ScenarioResult,
  type Trial,
} from "./result.ts";

/**
 * The maximum number of rounds of patches. A finding may have several hypotheses, and a fix may
 * reveal the next flaw: once a workload has two replicas, it may need a preStop hook.
 */
const MAX_ROUNDS = 6;
/** A patch may leave this share of its finding's failures unexplained. They become a new finding. */
const MAX_REMAINDER = 0.1;

export interface ProveDeps {
  /** Runs scenarios on new copies of these objects. */
  rerun: (
    objects: readonly KubeObject[],
    scenarios: readonly Scenario[],
  ) => Promise<ScenarioResult[]>;
  onRound: (attempts: readonly Attempt[]) => void;
}

interface Attempt {
  finding: Finding;
  hypothesis: Hypothesis;
}

/** Returns whether a scenario has shown a finding, or could be broken by its patch. */
const isAffected = ({ scenarios, cause }: Finding, { name, type, target }: Scenario): boolean =>
  scenarios.includes(name) || type === "drain" || (type === "rollout" && target === cause.workload);

const isOpen = (finding: Finding): boolean => !finding.cause.accepted && !findHelpfulTrial(finding);

/**
 * Judges a patch. It has helped if its finding is gone from all affected scenarios, and no
 * unexplained failure or blocked operation is new or worse.
 */
function judge(
  { finding, hypothesis }: Attempt,
  known: readonly Finding[],
  results: readonly ScenarioResult[],
): Trial {
  const affected = results.filter(({ scenario }) => isAffected(finding, scenario));
  const after = affected.find(({ scenario }) => scenario === finding.result.scenario);
  const trial = { hypothesis, after };

  for (const result of affected) {
    const { name } = result.scenario;
    const remaining = listFlaws(result).find(
      (cause) => identifyCause(cause, result.scenario) === finding.id,
    );
    if (remaining) {
      const { length } = remaining.failures;
      const problem =
        length > 0
          ? `${length} requests still failed that way in ${name}`
          : `${name} still showed it`;
      return { ...trial, outcome: "ineffective", problem };
    }
  }

  for (const result of affected) {
    const { name } = result.scenario;
    if (result.hasFailedToStart) {
      return { ...trial, outcome: "ineffective", problem: result.remark };
    }
    if (
      result.isDown &&
      !known.some((each) => each !== finding && each.result.isDown && each.scenarios.includes(name))
    ) {
      return {
        ...trial,
        outcome: "ineffective",
        problem: `the application didn't recover from ${name}`,
      };
    }
    if (result.verdict === "inconclusive" && finding.scenarios.includes(name)) {
      return {
        ...trial,
        outcome: "undecided",
        problem: `${name} was inconclusive: ${result.remark}`,
      };
    }

    const harm = listFlaws(result).find((cause) => {
      const before = known.find(({ id }) => id === identifyCause(cause, result.scenario));
      if (cause.failures.length === 0) return !before && (isVague(cause) || cause.isBlocking);
      const tolerated = Math.max(
        before?.cause.failures.length ?? 0,
        MAX_REMAINDER * finding.cause.failures.length,
      );
      return isVague(cause) && cause.failures.length > tolerated;
    });
    if (harm) return { ...trial, outcome: "ineffective", problem: `in ${name}, ${harm.text}` };
  }

  // A patch with side effects is expected to reveal other flaws, as a second replica does.
  const isNew = (cause: Cause) =>
    after && !known.some(({ id }) => id === identifyCause(cause, after.scenario));
  const others = listFlaws(after ?? { causes: [] })
    .filter(isNew)
    .flatMap(({ failures }) => failures);
  const { length: before } = finding.cause.failures;
  if (before > 0 && others.length >= before && !hypothesis.caveat) {
    return {
      ...trial,
      outcome: "ineffective",
      problem: `${others.length} requests failed in another way instead`,
    };
  }
  return { ...trial, outcome: "helped" };
}

/**
 * Chooses the next hypothesis of one finding per workload. With two patches for the same pods, one
 * could get the credit for the other.
 */
function chooseAttempts(findings: readonly Finding[], objects: readonly KubeObject[]): Attempt[] {
  const attempts: Attempt[] = [];
  for (const finding of findings.filter(isOpen)) {
    const { workload, hypotheses = [] } = finding.cause;
    if (attempts.some((other) => other.finding.cause.workload === workload)) continue;

    for (const hypothesis of hypotheses.slice(finding.trials.length)) {
      if (hypothesis.patches.every((patch) => canApply(objects, patch))) {
        attempts.push({ finding, hypothesis });
        break;
      }
      const problem = "the manifests don't have the object to change";
      finding.trials.push({ hypothesis, outcome: "undecided", after: undefined, problem });
    }
  }
  return attempts;
}

/** Moves the findings that a patch has removed along with its own to that finding's symptoms. */
function absorbSymptoms(
  cured: Finding,
  findings: Finding[],
  results: readonly ScenarioResult[],
): void {
  const isGone = ({ id, scenarios }: Finding) =>
    scenarios.every((name) => {
      const result = results.find(({ scenario }) => scenario.name === name);
      return result && result.verdict !== "inconclusive" && !listFindingIds(result).includes(id);
    });

  for (const other of findings.filter(isOpen)) {
    if (other.cause.workload !== cured.cause.workload || !isGone(other)) continue;
    findings.splice(findings.indexOf(other), 1);
    cured.symptoms.push(other);
  }
}

const applyAll = (objects: readonly KubeObject[], attempts: readonly Attempt[]) =>
  attempts.flatMap(({ hypothesis }) => hypothesis.patches).reduce(applyPatch, objects);

/**
 * Tries the hypotheses of each finding in order, until one helps. Patches that have helped stay in
 * place. It adds to the findings' `trials`, and appends the findings that were hidden behind them.
 */
export async function testHypotheses(
  findings: Finding[],
  scenarios: readonly Scenario[],
  original: readonly KubeObject[],
  { rerun, onRound }: ProveDeps,
): Promise<void> {
  let objects = original;
  const seen = new Set(findings.map(({ id }) => id));

  for (let round = 0; round < MAX_ROUNDS; round++) {
    const attempts = chooseAttempts(findings, objects);
    if (attempts.length === 0) return;

    onRound(attempts);
    const workloads = attempts.map(({ finding }) => finding.cause.workload);
    const related = findings.filter(
      (each) => isOpen(each) && workloads.includes(each.cause.workload),
    );
    const results = await rerun(
      applyAll(objects, attempts),
      scenarios.filter((scenario) => related.some((finding) => isAffected(finding, scenario))),
    );
    for (const attempt of attempts) attempt.finding.trials.push(judge(attempt, findings, results));

    const helpful = attempts.filter(({ finding }) => findHelpfulTrial(finding));
    objects = applyAll(objects, helpful);

    // If a patch hasn't helped, the results are about manifests that the user will never run.
    if (helpful.length < attempts.length) continue;
    for (const { finding } of helpful) absorbSymptoms(finding, findings, results);
    for (const finding of listFindings(results).filter(({ id }) => !seen.has(id))) {
      seen.add(finding.id);
      findings.push({ ...finding, wasHidden: true });
    }
  }
}
