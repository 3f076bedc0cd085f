// Pure functions that turn the results of scenarios into findings and a verdict.
import type { Outcome, Verdict } from "@flotilla/chaos-runner";
import type { Hypothesis } from "../diagnoses/diagnosis.ts";
import type { Cause } from "../diagnoses/index.ts";
import type { CheckConfig } from "../input/config.ts";
import type { Scenario } from "../model/scenario.ts";
import type { PodRow } from "./pod-rows.ts";

export interface JudgedCause extends Cause {
  /** Why this cause doesn't fail the check, such as the user's reason for accepting it. */
  accepted?: string | undefined;
}

export interface ScenarioResult {
  scenario: Scenario;
  verdict: Exclude<Verdict, "aborted">;
  /** Why the scenario is inconclusive, or a caveat if it has passed. */
  remark?: string | undefined;
  requests: number;
  failedRequests: number;
  causes: JudgedCause[];
  /** The numbers of jobs, if the check file has `processed`. */
  jobs?: { acknowledged: number; lost: number; duplicated: number };
  /**
   * The numbers of writes to a data store, and the longest time without one. `lost` is undefined if
   * they couldn't be read back.
   */
  writes?: { acknowledged: number; lost: number | undefined; downtimeMs: number } | undefined;
  /** Whether a primary's power failure couldn't lose what a real one does, because of the host. */
  hasKeptUnsyncedWrites?: boolean;
  /** Whether the application still didn't work when the time for its recovery was over. */
  isDown?: boolean;
  /** Whether the scenario couldn't run, because its copy of the application didn't work. */
  hasFailedToStart?: boolean;
  /** Whether it has passed, but says little because of something that wasn't checked. */
  isPartial?: boolean;
  pods?: PodRow[];
  /** Whether no other scenario ran at the same time. */
  wasAlone: boolean;
  durationMs: number;
  /**
   * The text of the experiment's file, with the namespaces of the manifests rather than the copy's.
   * Undefined if it couldn't run.
   */
  experiment?: string;
  outcome?: Outcome;
}

/** One flaw, however many scenarios show it. */
export interface Finding {
  /** The finding's ID, such as "no-prestop-web". */
  id: string;
  cause: JudgedCause;
  /** The result of the scenario that shows the flaw best. */
  result: ScenarioResult;
  /** The names of all scenarios that show the flaw. */
  scenarios: string[];
  /** Whether the flaw only appeared with the patches for other findings. */
  wasHidden: boolean;
  /**
   * Whether the old version has the flaw too ("old"), doesn't have it ("new"), or couldn't show that.
   * Undefined without an old version.
   */
  age?: "old" | "new" | "unknown";
  /** The hypotheses that have been tried, in order. Only the last can have helped. */
  trials: Trial[];
  /** Other findings that this one's patch has removed too. */
  symptoms: Finding[];
}

/** The result of repeating a finding's scenarios with the patches of a hypothesis. */
export interface Trial {
  hypothesis: Hypothesis;
  outcome: "helped" | "ineffective" | "undecided";
  /** The same scenario with the patches. Undefined if they couldn't be applied. */
  after: ScenarioResult | undefined;
  /** Why the patches didn't help, or why that is unknown. */
  problem?: string | undefined;
}

/**
 * - proved: a patch has removed the failures, and changes nothing else.
 * - observed: the evidence shows the cause directly, or a patch with side effects has removed it.
 * - suspected: the cause only fits the times of the failures.
 */
export type Certainty = "proved" | "observed" | "suspected";

/** Returns the result of a scenario that couldn't run. */
export const reportNoRun = (
  scenario: Scenario,
  remark: string,
): Omit<ScenarioResult, "wasAlone" | "durationMs"> => ({
  scenario,
  verdict: "inconclusive",
  remark,
  requests: 0,
  failedRequests: 0,
  causes: [],
});

export const findHelpfulTrial = ({ trials }: Finding): Trial | undefined =>
  trials.find(({ outcome }) => outcome === "helped");

/** Returns the cause of a finding after its trials, and how certain that is. */
export function conclude(finding: Finding): { name: Cause["name"]; certainty: Certainty } {
  const { cause, trials } = finding;
  const { hypothesis } = findHelpfulTrial(finding) ?? {};
  if (hypothesis) {
    return {
      name: hypothesis.proves ?? cause.name,
      certainty: hypothesis.caveat ? "observed" : "proved",
    };
  }

  // If the cause's own remedy fails, the evidence was misread.
  const own = trials.filter(({ hypothesis }) => !hypothesis.proves);
  const isRefuted =
    !cause.advice && own.length > 0 && own.every(({ outcome }) => outcome === "ineffective");
  if (isRefuted) return { name: cause.isObserved ? cause.name : "unknown", certainty: "suspected" };
  return { name: cause.name, certainty: cause.isObserved ? "observed" : "suspected" };
}

/** Returns whether a cause only says that something went wrong. */
export const isVague = ({ name }: Pick<Cause, "name">): boolean =>
  name === "unknown" || name === "operation-blocked";

/** Returns the ID of a cause's finding. A vague cause gets a separate ID in each scenario. */
export const identifyCause = (
  cause: Pick<Cause, "name" | "workload">,
  scenario: Scenario,
): string =>
  [cause.name, isVague(cause) ? scenario.name : cause.workload].filter(Boolean).join("-");

export const listFlaws = ({ causes }: Pick<ScenarioResult, "causes">): JudgedCause[] =>
  causes.filter(({ isUnavoidable }) => !isUnavoidable);

export const listFindingIds = (result: ScenarioResult): string[] =>
  listFlaws(result).map((cause) => identifyCause(cause, result.scenario));

const findAcceptance = (
  { name, workload }: Pick<Cause, "name" | "workload">,
  { accept }: CheckConfig,
) => accept.find((each) => each.cause === name && (each.workload ?? workload) === workload);

/**
 * Accepts the findings whose trials have shown another cause that the user accepts. It changes the
 * findings and the results.
 */
export function acceptConclusions(
  findings: readonly Finding[],
  results: readonly ScenarioResult[],
  config: CheckConfig,
): void {
  for (const finding of findings.filter(({ cause }) => !cause.accepted)) {
    const { reason } = findAcceptance({ ...finding.cause, ...conclude(finding) }, config) ?? {};
    if (!reason) continue;
    finding.cause.accepted = reason;

    for (const result of results.filter((each) => listFindingIds(each).includes(finding.id))) {
      const flaws = listFlaws(result);
      for (const cause of flaws) {
        if (identifyCause(cause, result.scenario) === finding.id) cause.accepted = reason;
      }
      if (result.verdict === "failed" && flaws.every(({ accepted }) => accepted)) {
        result.verdict = result.isDown ? "inconclusive" : "passed";
      }
    }
  }
}

/** Applies the user's limits and accepted findings. */
export function judgeCauses(causes: readonly Cause[], config: CheckConfig): JudgedCause[] {
  const { failedRequests: limit } = config.limits;

  const counted = causes.filter((cause) => !cause.isUnavoidable && !findAcceptance(cause, config));
  const isWithinLimit = new Set(counted.flatMap(({ failures }) => failures)).size <= limit;
  return causes.map((cause) => {
    const isTolerated = isWithinLimit && cause.failures.length > 0 && counted.includes(cause);
    const tolerance = isTolerated ? `limits.failedRequests is ${limit}` : undefined;
    const accepted = findAcceptance(cause, config)?.reason ?? cause.harmless ?? tolerance;
    return { ...cause, accepted };
  });
}

/** Groups the flaws of all scenarios, in the order in which they were found. Lasting outages come first. */
export function listFindings(results: readonly ScenarioResult[]): Finding[] {
  const all = results.flatMap((result) =>
    listFlaws(result).map((cause) => ({
      id: identifyCause(cause, result.scenario),
      cause,
      result,
    })),
  );
  const weigh = ({ cause, result }: (typeof all)[number]) =>
    4 * Number(!cause.accepted) + 2 * Number(result.wasAlone) + Number(result.isDown ?? false);

  const findings: Finding[] = [];
  for (const same of Map.groupBy(all, ({ id }) => id).values()) {
    const [best] = same.toSorted((a, b) => weigh(b) - weigh(a));
    const scenarios = [...new Set(same.map(({ result }) => result.scenario.name))];
    if (best) findings.push({ ...best, scenarios, wasHidden: false, trials: [], symptoms: [] });
  }
  return findings.sort(
    (a, b) => Number(b.result.isDown ?? false) - Number(a.result.isDown ?? false),
  );
}

/**
 * Returns the verdict of the whole check. A flaw outweighs a scenario without a verdict, and a pass
 * needs at least one scenario that has checked what it is about.
 */
export function decideVerdict(
  results: readonly ScenarioResult[],
  findings: readonly Finding[],
): ScenarioResult["verdict"] {
  const verdicts = results.map(({ verdict }) => verdict);
  const isProved = (finding: Finding) => !finding.cause.accepted && findHelpfulTrial(finding);
  if (verdicts.includes("failed") || findings.some(isProved)) return "failed";
  return verdicts.includes("inconclusive") || results.every(({ isPartial }) => isPartial)
    ? "inconclusive"
    : "passed";
}

/**
 * Describes a cause and its effect, for example as "93 of 870 requests failed in a rollout of web:
 * web-7f9 closed its port …".
 */
export function describeCause({ failures, text }: Cause, result: ScenarioResult): string {
  const { requests, scenario } = result;
  return failures.length > 0
    ? `${failures.length} of ${requests} requests failed in ${scenario.title}: ${text}`
    : `In ${scenario.title}, ${text}`;
}
