// Pure functions that turn the results of scenarios into findings and a verdict.
import type { Outcome, Verdict } from "@flotilla/chaos-runner";
import type { Cause } from "../diagnoses/index.ts";
import type { CheckConfig } from "../input/config.ts";
import type { Scenario } from "../model/scenario.ts";

export interface JudgedCause extends Cause {
  /** Why the user accepts this cause. */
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
  proof?: Proof;
}

/** The result of repeating a finding's scenarios with its patches. */
export interface Proof {
  isProved: boolean;
  /** The same scenario with the patches. Undefined if the patched application didn't start. */
  after: ScenarioResult | undefined;
  /** Why the patches aren't proved. */
  problem?: string | undefined;
}

/** Returns the ID of a cause's finding. A vague cause gets a separate ID in each scenario. */
export function identifyCause({ name, workload }: Cause, scenario: Scenario): string {
  const isVague = name === "unknown" || name === "operation-blocked";
  return [name, isVague ? scenario.name : workload].filter(Boolean).join("-");
}

export const listFlaws = ({ causes }: Pick<ScenarioResult, "causes">): JudgedCause[] =>
  causes.filter(({ isUnavoidable }) => !isUnavoidable);

export const listFindingIds = (result: ScenarioResult): string[] =>
  listFlaws(result).map((cause) => identifyCause(cause, result.scenario));

/** Applies the user's limits and accepted findings. */
export function judgeCauses(causes: readonly Cause[], config: CheckConfig): JudgedCause[] {
  const { failedRequests: limit } = config.limits;
  const findAcceptance = ({ name, workload }: Cause) =>
    config.accept.find((each) => each.cause === name && (each.workload ?? workload) === workload);

  const counted = causes.filter((cause) => !cause.isUnavoidable && !findAcceptance(cause));
  const isWithinLimit = new Set(counted.flatMap(({ failures }) => failures)).size <= limit;
  return causes.map((cause) => {
    const isTolerated = isWithinLimit && cause.failures.length > 0 && counted.includes(cause);
    const tolerance = isTolerated ? `limits.failedRequests is ${limit}` : undefined;
    return { ...cause, accepted: findAcceptance(cause)?.reason ?? tolerance };
  });
}

/** Groups the flaws of all scenarios, in the order in which they were found. */
export function listFindings(results: readonly ScenarioResult[]): Finding[] {
  const all = results.flatMap((result) =>
    listFlaws(result).map((cause) => ({
      id: identifyCause(cause, result.scenario),
      cause,
      result,
    })),
  );
  const weigh = ({ cause, result }: (typeof all)[number]) =>
    2 * Number(!cause.accepted) + Number(result.wasAlone);

  const findings: Finding[] = [];
  for (const same of Map.groupBy(all, ({ id }) => id).values()) {
    const [best] = same.toSorted((a, b) => weigh(b) - weigh(a));
    const scenarios = [...new Set(same.map(({ result }) => result.scenario.name))];
    if (best) findings.push({ ...best, scenarios, wasHidden: false });
  }
  return findings;
}

/**
 * Returns the verdict of the whole check. A finding is certain, so it outweighs a scenario without
 * a verdict.
 */
export function decideVerdict(results: readonly ScenarioResult[]): ScenarioResult["verdict"] {
  const verdicts = results.map(({ verdict }) => verdict);
  if (verdicts.includes("failed")) return "failed";
  return verdicts.includes("inconclusive") || results.length === 0 ? "inconclusive" : "passed";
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
