import type { Outcome } from "../run/run-all.ts";
import { figures } from "./figures.ts";
import { headlineOf } from "./headline.ts";
import { historyLine } from "./history.ts";
import { outputsOf } from "./outputs.ts";
import { shortcutsText } from "./shortcuts.ts";
import { firstAnomalies, workloadLine } from "./workloads.ts";

/** What a client or a check has printed must not become markup, nor mention anyone. */
const escaped = (text: string): string => text.replace(/[\\`*_[\]<>|&~@#$]/g, "\\$&").replace(/\s+/g, " ");
const bullets = (lines: readonly string[]): string => lines.map((line) => `- ${escaped(line)}`).join("\n");

function codeBlock(text: string): string {
  const longest = (text.match(/`+/g) ?? []).reduce((length, run) => Math.max(length, run.length), 2);
  const fence = "`".repeat(longest + 1);
  return `${fence}\n${text}\n${fence}`;
}

/** A summary in GitHub Flavored Markdown, for a CI job's summary page or a pull request. It has no local paths. */
export function toMarkdown(outcome: Outcome): string {
  const { experiment, verdict, runs } = outcome;
  const { name } = experiment.metadata;
  const { headline, others } = headlineOf(outcome);
  const rows = figures(outcome).map(({ label, limit, median, kept }) => `| ${label} | ${kept ? median : `**${median}**`} | ${limit} |`);
  const histories = runs.flatMap((run) => [...run.workloads.map(workloadLine), ...run.histories.map(historyLine)]);
  const faults = runs[0]?.proofs.map(({ what, effect }) => (effect.includes(what) ? effect : `${what}: ${effect}`)) ?? [];
  const count = runs.length === 1 ? "One run" : `${runs.length} runs`;
  const blocks = [
    `## ${verdict.toUpperCase()}: ${escaped(headline ?? name)}`,
    `Experiment \`${name}\`. ${escaped(experiment.spec.description ?? "")}`.trim(),
    bullets([...others, ...new Set(histories)]),
    ...firstAnomalies(runs).flatMap(({ summary, table }) => [`${escaped(summary)} (times count from the first fault):`, codeBlock(table)]),
    ...outputsOf(runs).flatMap(({ reason, output }) => [`${escaped(reason)}:`, codeBlock(output)]),
    rows.length > 0 ? [`| | ${runs.length > 1 ? "Median" : "Measured"} | Limit |`, "|---|---|---|", ...rows].join("\n") : "",
    faults.length > 0 ? `Faults${runs.length > 1 ? " of the first run" : ""}:\n${bullets(faults)}` : "",
    `${count} with \`--seed ${runs[0]?.seed}\`. Failover shortcuts: ${shortcutsText(outcome.failoverShortcuts)}.`,
  ];
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}
