// Tests the hypotheses of findings, by repeating scenarios with their patches.
import type { KubeObject } from "@flotilla/api";
import { applyPatches, canApply } from "../copies/relocate.ts";
import type { Hypothesis } from "../diagnoses/diagnosis.ts";
import type { Cause } from "../diagnoses/index.ts";
import type { Patch } from "../model/patch.ts";
import type { Scenario } from "../model/scenario.ts";
import { selectScenarios } from "../plan/scenarios.ts";
import { getShutdownMs } from "./pod-rows.ts";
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
  /** Runs scenarios on new copies with these patches. */
  rerun: (patches: readonly Patch[], scenarios: readonly Scenario[]) => Promise<ScenarioResult[]>;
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

type Objection = Pick<Trial, "outcome" | "problem">;

const ineffective = (problem: string | undefined): Objection => ({
  outcome: "ineffective",
  problem,
});

const findKnown = (known: readonly Finding[], cause: Cause, { scenario }: ScenarioResult) =>
  known.find(({ id }) => id === identifyCause(cause, scenario));

/** Objects if a scenario still shows the finding. */
function findRemainder(finding: Finding, result: ScenarioResult): Objection | undefined {
  const remaining = listFlaws(result).find((cause) => findKnown([finding], cause, result));
  if (!remaining) return undefined;
  const { name } = result.scenario;
  const { length } = remaining.failures;
  return ineffective(
    length > 0 ? `${length} requests still failed that way in ${name}` : `${name} still showed it`,
  );
}

/** Objects if a scenario has no verdict, or an unexplained or blocking failure that is new or worse. */
function findHarm(
  finding: Finding,
  known: readonly Finding[],
  result: ScenarioResult,
): Objection | undefined {
  const { name } = result.scenario;
  if (result.hasFailedToStart) return ineffective(result.remark);
  const wasDownAnyway = known.some(
    (each) => each !== finding && each.result.isDown && each.scenarios.includes(name),
  );
  if (result.isDown && !wasDownAnyway) {
    return ineffective(`the application didn't recover from ${name}`);
  }
  if (result.verdict === "inconclusive" && finding.scenarios.includes(name)) {
    return { outcome: "undecided", problem: `${name} was inconclusive: ${result.remark}` };
  }

  const harm = listFlaws(result).find((cause) => {
    const before = findKnown(known, cause, result);
    if (cause.failures.length === 0) return !before && (isVague(cause) || cause.isBlocking);
    const tolerated = Math.max(
      before?.cause.failures.length ?? 0,
      MAX_REMAINDER * finding.cause.failures.length,
    );
    return isVague(cause) && cause.failures.length > tolerated;
  });
  return harm && ineffective(`in ${name}, ${harm.text}`);
}

/** Objects if as many requests fail as before, and only their cause has another name. */
function findReplacement(
  { finding, hypothesis }: Attempt,
  known: readonly Finding[],
  after: ScenarioResult,
): Objection | undefined {
  // A patch with side effects is expected to reveal other flaws, as a second replica does.
  if (hypothesis.caveat) return undefined;
  const { length } = listFlaws(after)
    .filter((cause) => !findKnown(known, cause, after))
    .flatMap(({ failures }) => failures);
  const { length: before } = finding.cause.failures;
  return before > 0 && length >= before
    ? ineffective(`${length} requests failed in another way instead`)
    : undefined;
}

/** Objects if the patch can't have made a difference, so that the flaw was only absent by chance. */
function findUnusedPatch(
  { finding, hypothesis: { minShutdownMs } }: Attempt,
  results: readonly ScenarioResult[],
): Objection | undefined {
  if (minShutdownMs === undefined) return undefined;
  const wasUsed = results
    .flatMap(({ pods = [] }) => pods)
    .some((pod) => pod.workload === finding.cause.workload && getShutdownMs(pod) > minShutdownMs);
  return wasUsed
    ? undefined
    : { outcome: "undecided", problem: "no pod needed the additional time in that run" };
}

/** Judges a patch. It has helped if none of the affected scenarios gives a reason to object. */
function judge(
  attempt: Attempt,
  known: readonly Finding[],
  results: readonly ScenarioResult[],
): Trial {
  const { finding, hypothesis } = attempt;
  const affected = results.filter(({ scenario }) => isAffected(finding, scenario));
  const after = affected.find(({ scenario }) => scenario === finding.result.scenario);
  const objection = [
    ...affected.map((result) => findRemainder(finding, result)),
    ...affected.map((result) => findHarm(finding, known, result)),
    after && findReplacement(attempt, known, after),
    findUnusedPatch(attempt, affected),
  ].find((each) => each !== undefined);
  return { hypothesis, after, outcome: "helped", ...objection };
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

/**
 * Moves the findings that a patch has removed along with its own to that finding's symptoms.
 * @param isOnlyPatch whether no other patch can have removed those of other workloads
 */
function absorbSymptoms(
  cured: Finding,
  findings: Finding[],
  results: readonly ScenarioResult[],
  isOnlyPatch: boolean,
): void {
  const isGone = ({ id, scenarios }: Finding) =>
    scenarios.every((name) => {
      const result = results.find(({ scenario }) => scenario.name === name);
      return result && result.verdict !== "inconclusive" && !listFindingIds(result).includes(id);
    });

  for (const other of findings.filter(isOpen)) {
    const isRelated =
      other.cause.workload === cured.cause.workload || (isOnlyPatch && isVague(other.cause));
    if (!isRelated || !isGone(other)) continue;
    findings.splice(findings.indexOf(other), 1);
    cured.symptoms.push(other);
  }
}

const listPatches = (attempts: readonly Attempt[]): Patch[] =>
  attempts.flatMap(({ hypothesis }) => hypothesis.patches);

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
  const kept: Patch[] = [];
  const seen = new Set(findings.map(({ id }) => id));

  for (let round = 0; round < MAX_ROUNDS; round++) {
    const attempts = chooseAttempts(findings, applyPatches(original, kept));
    if (attempts.length === 0) return;

    onRound(attempts);
    const workloads = attempts.map(({ finding }) => finding.cause.workload);
    const related = findings.filter(
      (each) => isOpen(each) && workloads.includes(each.cause.workload),
    );
    const results = await rerun(
      [...kept, ...listPatches(attempts)],
      selectScenarios(
        scenarios,
        scenarios
          .filter((scenario) => related.some((finding) => isAffected(finding, scenario)))
          .map(({ name }) => name),
      ),
    );
    for (const attempt of attempts) attempt.finding.trials.push(judge(attempt, findings, results));

    const helpful = attempts.filter(({ finding }) => findHelpfulTrial(finding));
    kept.push(...listPatches(helpful));

    // If a patch hasn't helped, the results are about manifests that the user will never run.
    if (helpful.length < attempts.length) continue;
    for (const { finding } of helpful) {
      absorbSymptoms(finding, findings, results, helpful.length === 1);
    }
    for (const finding of listFindings(results).filter(({ id }) => !seen.has(id))) {
      seen.add(finding.id);
      findings.push({ ...finding, wasHidden: true });
    }
  }
}
