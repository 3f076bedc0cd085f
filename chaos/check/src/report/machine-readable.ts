import { renderJUnit, type TestCase } from "@flotilla/chaos-runner";
import { describeCause, type JudgedCause, listFlaws, type ScenarioResult } from "../run/result.ts";
import { buildHeadline, listPatchFiles, type Report } from "./report.ts";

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
  remark: result.remark,
  requests: result.requests,
  failedRequests: result.failedRequests,
  alone: result.wasAlone,
  durationMs: Math.round(result.durationMs),
  causes: result.causes.map(causeToJson),
});

/** Renders the JSON report. docs/guides/check.md describes the fields. */
export function toJson(report: Report): string {
  const { name, date, verdict, plan, conditions, notes, blockedEgress } = report;
  const findings = report.findings.map((finding) => {
    const { id, cause, result, scenarios, wasHidden, proof } = finding;
    return {
      id,
      ...causeToJson(cause),
      text: describeCause(cause, result),
      advice: cause.advice,
      scenarios,
      hidden: wasHidden,
      proof: proof && {
        proved: proof.isProved,
        problem: proof.problem,
        before: resultToJson(result),
        after: proof.after && resultToJson(proof.after),
      },
      patches: listPatchFiles(finding).map(({ path }) => path),
    };
  });

  const json = {
    application: name,
    date,
    verdict,
    headline: buildHeadline(report),
    findings,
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
  const describe = (cause: JudgedCause) => `${describeCause(cause, result)}. ${cause.advice ?? ""}`;
  const flaws = listFlaws(result).filter(({ accepted }) => !accepted);
  const others = causes.filter((cause) => !flaws.includes(cause));

  const output = others.map(describe).join("\n");
  const testCase = { name: scenario.name, verdict, durationMs, output };
  if (verdict !== "failed") return { ...testCase, details: remark };
  return {
    ...testCase,
    message: flaws.map(({ name }) => name).join(", "),
    details: flaws.map(describe).join("\n"),
  };
}

/**
 * Renders the JUnit XML report. Each scenario is a test case. An interruption is one more, so that
 * the suite doesn't pass.
 */
export function toJUnit({ name, verdict, results }: Report): string {
  const cases = results.map(toTestCase);
  if (verdict === "aborted") cases.push({ name: "check", verdict });
  return renderJUnit(name, cases);
}
