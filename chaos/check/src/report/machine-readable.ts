import { renderJUnit, type TestCase } from "@flotilla/chaos-runner";
import {
  conclude,
  describeCause,
  type JudgedCause,
  listFlaws,
  type ScenarioResult,
} from "../run/result.ts";
import {
  buildHeadline,
  getAdvice,
  getFinalId,
  isPartial,
  listPatchFiles,
  type Report,
} from "./report.ts";

const causeToJson = (cause: JudgedCause) => ({
  cause: cause.name,
  workload: cause.workload,
  failedRequests: cause.failures.length,
  unavoidable: cause.isUnavoidable,
  text: cause.text,
  accepted: cause.accepted,
});

const resultToJson = (result: ScenarioResult) => ({
  name: result.scenario.name,
  type: result.scenario.type,
  target: result.scenario.target,
  verdict: result.verdict,
  partial: result.isPartial,
  down: result.isDown,
  remark: result.remark,
  requests: result.requests,
  failedRequests: result.failedRequests,
  jobs: result.jobs,
  writes: result.writes,
  alone: result.wasAlone,
  durationMs: Math.round(result.durationMs),
  causes: result.causes.map(causeToJson),
});

/** Renders the JSON report. docs/guides/check.md describes the fields. */
export function toJson(report: Report): string {
  const { name, date, verdict, plan, conditions, notes, blockedEgress } = report;
  const findings = report.findings.map((finding) => {
    const { cause, result, scenarios, wasHidden, trials, symptoms } = finding;
    const { name, certainty } = conclude(finding);
    return {
      id: getFinalId(finding),
      ...causeToJson(cause),
      cause: name,
      certainty,
      text: describeCause(cause, result),
      advice: getAdvice(finding),
      scenarios,
      hidden: wasHidden,
      age: finding.age,
      trials: trials.map(({ hypothesis: { change, caveat }, outcome, problem, after }) => ({
        change,
        outcome,
        problem,
        caveat,
        after: after && resultToJson(after),
      })),
      symptoms: symptoms.map((each) => describeCause(each.cause, each.result)),
      patches: listPatchFiles(finding).map(({ path }) => path),
    };
  });

  const json = {
    application: name,
    date,
    verdict,
    partial: isPartial(report),
    headline: buildHeadline(report),
    findings,
    notChecked: report.gaps.map(({ workload, text, accepted }) => ({ workload, text, accepted })),
    substitutions: report.substitutions,
    scenarios: report.results.map(resultToJson),
    plan: Object.fromEntries(plan),
    conditions: Object.fromEntries(conditions),
    notes,
    blockedEgress,
  };
  return `${JSON.stringify(json, null, 2)}\n`;
}

function toTestCase(result: ScenarioResult): TestCase {
  const { scenario, verdict, causes, remark, durationMs } = result;
  const describe = (cause: JudgedCause) => `${describeCause(cause, result)}.`;
  const flaws = listFlaws(result).filter(({ accepted }) => !accepted);
  const others = causes.filter((cause) => !flaws.includes(cause));

  const output = others.map(describe).join("\n");
  const testCase = { name: scenario.name, verdict, durationMs, output };
  if (verdict !== "failed") {
    return { ...testCase, details: [remark, ...flaws.map(describe)].filter(Boolean).join("\n") };
  }
  return {
    ...testCase,
    message: flaws.map(({ name }) => name).join(", "),
    details: flaws.map(describe).join("\n"),
  };
}

/**
 * Renders the JUnit XML report. Each scenario is a test case. An interruption or what wasn't
 * checked is one more, so that the suite doesn't pass.
 */
export function toJUnit({ name, verdict, results, gaps }: Report): string {
  const cases = results.map(toTestCase);
  if (verdict === "aborted") cases.push({ name: "check", verdict });
  const unchecked = gaps.filter(({ accepted }) => !accepted).map(({ text }) => text);
  if (unchecked.length > 0) {
    cases.push({
      name: "coverage",
      verdict: "inconclusive",
      message: "not checked",
      details: unchecked.join("\n"),
    });
  }
  return renderJUnit(name, cases);
}
