import {
  escapeXml as e,
  list,
  logsHtml,
  renderHtmlFacts,
  renderHtmlReport,
  section,
  timeline,
} from "@flotilla/chaos-runner";
import { describeSubstitution } from "../adapt/index.ts";
import {
  describeCause,
  type Finding,
  findHelpfulTrial,
  type ScenarioResult,
} from "../run/result.ts";
import { drawPodGroups } from "./pod-timeline.ts";
import {
  buildHeadline,
  describeGap,
  formatFailures,
  formatPatch,
  formatTitle,
  formatVerdict,
  isPartial,
  listDetails,
  listPatchFiles,
  type Report,
  summarizeResult,
} from "./report.ts";

/** The maximum number of scenarios with logs, which keeps the page small enough to post. */
const MAX_LOGS = 6;

function drawTimeline(result: ScenarioResult | undefined): string {
  const [run] = result?.outcome?.runs ?? [];
  if (!result || !run) return "";
  const { injectedMs, endMs } = run.observations;
  return timeline(run, endMs, (axis) => drawPodGroups(result, axis, injectedMs));
}

function findingHtml(finding: Finding, i: number): string {
  const { cause, result } = finding;
  const patched = drawTimeline(findHelpfulTrial(finding)?.after);
  const patches = listPatchFiles(finding).map(
    (file) => `<p class="caption">${e(file.path)}</p><pre>${e(formatPatch(file))}</pre>`,
  );
  return [
    `<h3>${i + 1}. ${e(formatTitle(finding))}</h3>`,
    `<ul class="reasons ${cause.accepted ? "inconclusive" : "failed"}"><li>${e(describeCause(cause, result))}.</li></ul>`,
    renderHtmlFacts(listDetails(finding)),
    ...patches,
    `<details open><summary>Timeline</summary>${drawTimeline(result)}</details>`,
    patched && `<details><summary>Timeline with the patch</summary>${patched}</details>`,
  ].join("");
}

function scenarioHtml(result: ScenarioResult, { hasLogs }: { hasLogs: boolean }): string {
  const { scenario, verdict, causes, outcome, requests } = result;
  const [run] = outcome?.runs ?? [];
  const failures = requests > 0 && `failed requests: ${formatFailures(result)}`;
  const details = [failures, summarizeResult(result)].filter(Boolean).join("; ");
  const body = [
    list(causes.map((cause) => `${describeCause(cause, result)}.`)),
    drawTimeline(result),
    run && hasLogs ? logsHtml(run) : "",
  ];
  return `<details class="run ${verdict}"><summary>${e(scenario.name)} <b>${formatVerdict(result)}</b> <span class="soft">${e(details)}</span></summary>${body.join("")}</details>`;
}

/** Renders a self-contained page: the findings with their patches, and then every scenario. */
export function toHtml(report: Report): string {
  const { name, date, verdict, findings, results } = report;
  const headline = buildHeadline(report);

  // Where the cause is unknown, logs are all that there is.
  const isUnknown = ({ causes }: ScenarioResult) => causes.some(({ name }) => name === "unknown");
  const withLogs = results
    .filter((result) => result.verdict !== "passed")
    .sort((a, b) => Number(isUnknown(b)) - Number(isUnknown(a)))
    .slice(0, MAX_LOGS);

  const sections = [
    section("Findings", findings.map(findingHtml).join("\n")),
    section("Not checked", list(report.gaps.map(describeGap))),
    section(
      "Scenarios",
      results.map((each) => scenarioHtml(each, { hasLogs: withLogs.includes(each) })).join("\n"),
    ),
    section("Adaptation", list(report.substitutions.map(describeSubstitution))),
    section("Notes", list(report.notes.map((note) => `${note}.`))),
    section("Conditions", renderHtmlFacts([...report.plan, ...report.conditions])),
  ];
  const header = `<h1 class="sentence">${e(headline)}</h1>`;
  return renderHtmlReport({
    name,
    date,
    verdict,
    tally: isPartial(report) ? "in part" : "",
    headline,
    header,
    sections,
  });
}
