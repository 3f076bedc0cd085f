import { format } from "../measure/verdict.ts";
import type { Outcome } from "../run/run-all.ts";
import { conditions, findCaveat, replayCommand, type SourceFile } from "./conditions.ts";
import { figures } from "./figures.ts";
import { historyLine } from "./history.ts";
import { listOutputs } from "./outputs.ts";
import { buildStory, runLines } from "./story.ts";
import { firstAnomalies, workloadLine } from "./workloads.ts";
import { seconds } from "./writers/html.ts";

const MAX_EVENTS = 20;

/** What a client or a check has printed must not become markup, nor mention anyone. */
export const escaped = (text: string): string =>
  text.replace(/[\\`*_[\]<>|&~@#$]/g, "\\$&").replace(/\s+/g, " ");
export const bullets = (lines: readonly string[]): string =>
  lines.map((line) => `- ${escaped(line)}`).join("\n");

export function codeBlock(text: string): string {
  const longest = (text.match(/`+/g) ?? []).reduce(
    (length, run) => Math.max(length, run.length),
    2,
  );
  const fence = "`".repeat(longest + 1);
  return `${fence}\n${text}\n${fence}`;
}

/**
 * A summary in GitHub Flavored Markdown, for a CI job's summary page or a pull request. It has no
 * local paths.
 */
export function toMarkdown(outcome: Outcome, files: readonly SourceFile[]): string {
  const { experiment, verdict, runs } = outcome;
  const story = buildStory(outcome);
  const { run, number } = story.featured;

  const columns = runs.length > 1 ? ["Median", "Worst", "Limit"] : ["Measured", "Limit"];
  const rows = figures(outcome).map(({ name, label, limit, median, values, kept }) => {
    const worst = format(name, Math.max(...values));
    return `| ${[label, ...(runs.length > 1 ? [median] : []), kept ? worst : `**${worst}**`, limit].join(" | ")} |`;
  });

  const marks = run.events.filter(({ mark }) => mark);
  const events = marks
    .slice(0, MAX_EVENTS)
    .map(
      ({ atMs, text }) =>
        `| ${seconds(atMs - run.observations.injectedMs, 1)} | ${escaped(text)} |`,
    );
  if (marks.length > events.length) events.push(`| | … ${marks.length - events.length} more |`);

  const blocks = [
    `## ${verdict.toUpperCase()}: ${escaped(story.headline)}`,
    escaped(findCaveat(outcome) ?? ""),
    `Experiment \`${experiment.metadata.name}\`${verdict === "passed" && story.tally ? `: ${story.tally}` : ""}. ${escaped(experiment.spec.description ?? "")}`.trim(),
    bullets([
      ...story.others,
      ...runLines(story),
      ...run.workloads.map(workloadLine),
      ...run.histories.map(historyLine),
    ]),
    rows.length > 0
      ? [`| | ${columns.join(" | ")} |`, `|---|${"--:|".repeat(columns.length)}`, ...rows].join(
          "\n",
        )
      : "",
    events.length > 0
      ? [
          `| Time | Timeline${runs.length > 1 ? ` of run ${number}` : ""} |`,
          "|--:|---|",
          ...events,
        ].join("\n")
      : "",
    ...firstAnomalies([run]).flatMap(({ summary, table }) => [
      `${escaped(summary)}:`,
      codeBlock(table),
    ]),
    ...listOutputs(runs).flatMap(({ reason, output }) => [
      `${escaped(reason)}:`,
      codeBlock(output),
    ]),
    bullets(conditions(outcome, story).map(([label, text]) => `${label}: ${text}`)),
    "To reproduce it:",
    codeBlock(replayCommand(outcome, story, files)),
  ];
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}
