import {
  bullets,
  codeBlock,
  escaped,
  renderMarkdownFacts,
  renderMarkdownReport,
  renderMarkdownTable,
} from "@flotilla/chaos-runner";
import { describeCause } from "../run/result.ts";
import {
  buildHeadline,
  formatFailures,
  formatPatch,
  formatTitle,
  listDetails,
  listPatchFiles,
  type Report,
  summarizeResult,
} from "./report.ts";

const COLUMNS = ["Scenario", "Result", "Failed requests", "Cause"].map((title) => ({ title }));

/** Renders a summary for a CI job's summary page or a pull request. It has no local paths. */
export function toMarkdown(report: Report): string {
  const findings = report.findings.flatMap((finding) => [
    `### ${escaped(formatTitle(finding))}`,
    `${escaped(describeCause(finding.cause, finding.result))}.`,
    renderMarkdownFacts(listDetails(finding)),
    ...listPatchFiles(finding).map((file) => codeBlock(formatPatch(file).trimEnd())),
  ]);

  const rows = report.results.map((result) => {
    const { scenario, verdict } = result;
    const cells = [scenario.name, verdict, formatFailures(result), summarizeResult(result)];
    return cells.map(escaped);
  });

  const blocks = [
    ...findings,
    "### Scenarios",
    renderMarkdownTable(COLUMNS, rows),
    renderMarkdownFacts([...report.plan, ...report.conditions]),
    bullets(report.notes.map((note) => `${note}.`)),
  ];
  return renderMarkdownReport(report.verdict, buildHeadline(report), blocks);
}
