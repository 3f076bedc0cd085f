import { bullets, codeBlock, escaped } from "@flotilla/chaos-runner";
import { describeCause } from "../run/result.ts";
import {
  buildHeadline,
  type Fact,
  formatFailures,
  formatPatch,
  formatTitle,
  listDetails,
  listPatchFiles,
  type Report,
  summarizeResult,
} from "./report.ts";

const formatFacts = (facts: readonly Fact[]): string =>
  bullets(facts.map(([label, text]) => `${label}: ${text}`));

/** For a CI job's summary page or a pull request. It has no local paths. */
export function toMarkdown(report: Report): string {
  const findings = report.findings.flatMap((finding) => [
    `### ${escaped(formatTitle(finding))}`,
    `${escaped(describeCause(finding.cause, finding.result))}.`,
    formatFacts(listDetails(finding)),
    ...listPatchFiles(finding).map((file) => codeBlock(formatPatch(file).trimEnd())),
  ]);

  const rows = report.results.map((result) => {
    const { scenario, verdict } = result;
    const cells = [scenario.name, verdict, formatFailures(result), summarizeResult(result)];
    return `| ${cells.map(escaped).join(" | ")} |`;
  });

  const blocks = [
    `## ${report.verdict.toUpperCase()}: ${escaped(buildHeadline(report))}`,
    ...findings,
    "### Scenarios",
    ["| Scenario | Result | Failed requests | Cause |", "|---|---|---|---|", ...rows].join("\n"),
    formatFacts([...report.plan, ...report.conditions]),
    bullets(report.notes.map((note) => `${note}.`)),
  ];
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}
