import { format } from "../measure/verdict.ts";
import type { Outcome } from "../run/run-all.ts";
import { conditions, findCaveat, replayCommand, type SourceFile } from "./conditions.ts";
import { figures } from "./figures.ts";
import { historyLine } from "./history.ts";
import { listOutputs } from "./outputs.ts";
import { buildStory, runLines } from "./story.ts";
import { firstAnomalies, workloadLine } from "./workloads.ts";
import { seconds } from "./writers/html.ts";
import {
  bullets,
  type Column,
  codeBlock,
  escaped,
  renderMarkdownFacts,
  renderMarkdownReport,
  renderMarkdownTable,
} from "./writers/markdown.ts";

const MAX_EVENTS = 20;

/**
 * Renders a summary in GitHub Flavored Markdown, for a CI job's summary page or a pull request. It
 * has no local paths.
 */
export function toMarkdown(outcome: Outcome, files: readonly SourceFile[]): string {
  const { experiment, verdict, runs } = outcome;
  const story = buildStory(outcome);
  const { run, number } = story.featured;

  const titles = runs.length > 1 ? ["Median", "Worst", "Limit"] : ["Measured", "Limit"];
  const columns = titles.map((title): Column => ({ title, align: "right" }));
  const rows = figures(outcome).map(({ name, label, limit, median, values, kept }) => {
    const worst = format(name, Math.max(...values));
    return [label, ...(runs.length > 1 ? [median] : []), kept ? worst : `**${worst}**`, limit];
  });

  const timelineTitle = runs.length > 1 ? `Timeline of run ${number}` : "Timeline";
  const marks = run.events.filter(({ mark }) => mark);
  const events = marks
    .slice(0, MAX_EVENTS)
    .map(({ atMs, text }) => [seconds(atMs - run.observations.injectedMs, 1), escaped(text)]);
  if (marks.length > events.length) events.push(["", `… ${marks.length - events.length} more`]);

  const blocks = [
    escaped(findCaveat(outcome) ?? ""),
    `Experiment \`${experiment.metadata.name}\`${verdict === "passed" && story.tally ? `: ${story.tally}` : ""}. ${escaped(experiment.spec.description ?? "")}`.trim(),
    bullets([
      ...story.others,
      ...runLines(story),
      ...run.workloads.map(workloadLine),
      ...run.histories.map(historyLine),
    ]),
    renderMarkdownTable([{ title: "" }, ...columns], rows),
    renderMarkdownTable([{ title: "Time", align: "right" }, { title: timelineTitle }], events),
    ...firstAnomalies([run]).flatMap(({ summary, table }) => [
      `${escaped(summary)}:`,
      codeBlock(table),
    ]),
    ...listOutputs(runs).flatMap(({ reason, output }) => [
      `${escaped(reason)}:`,
      codeBlock(output),
    ]),
    renderMarkdownFacts(conditions(outcome, story)),
    "To reproduce it:",
    codeBlock(replayCommand(outcome, story, files)),
  ];
  return renderMarkdownReport(verdict, story.headline, blocks);
}
