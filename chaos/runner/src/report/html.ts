import { isDuration } from "../measure/metrics.ts";
import type { Outcome } from "../run/run-all.ts";
import type { Run } from "../run/run-once.ts";
import { conditions, replayCommand, type SourceFile } from "./conditions.ts";
import { errorsHtml } from "./errors.ts";
import { figures } from "./figures.ts";
import { cardsHtml, caveatHtml, headlineHtml, reasonsHtml } from "./header.ts";
import { historySection } from "./history.ts";
import { latencyHtml } from "./latency.ts";
import { logsHtml } from "./logs.ts";
import { milestones } from "./milestones.ts";
import { listOutputs } from "./outputs.ts";
import { buildStory, type RunStory, type Story } from "./story.ts";
import { timeline } from "./timeline.ts";
import { anomalyHtml, workloadLine } from "./workloads.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { list, renderHtmlFacts, renderHtmlReport, seconds, section } from "./writers/html.ts";

/** The maximum number of runs with a timeline, which keeps the page small enough to post. */
const MAX_TIMELINES = 20;
const MAX_OTHER_LOGS = 4;
const MAX_PROGRESS_LINES = 500;
const MAX_FILE_LENGTH = 100_000;

/**
 * Renders the HTML report: the headline, one run in detail, then all runs, the conditions, and how
 * to repeat it.
 */
export function toHtml(outcome: Outcome, files: readonly SourceFile[], date: string): string {
  const { experiment, verdict, runs } = outcome;
  const story = buildStory(outcome);
  const { run, number } = story.featured;
  const { name } = experiment.metadata;
  const ofRun = runs.length > 1 ? ` of run ${number}` : "";

  const sections = [
    section(`Timeline${ofRun}`, timeline(run)),
    section(
      "Output of failed checks",
      listOutputs(runs)
        .map(({ reason, output }) => `<p>${e(reason)}</p><pre>${e(output)}</pre>`)
        .join(""),
    ),
    section("What the clients observed", observations(run)),
    section(`Logs and events${ofRun}`, logsHtml(run)),
    section("All runs", runs.length > 1 ? allRuns(story) : ""),
    section("Measurements", measurements(outcome) + latencyHtml(runs)),
    section(`Faults${ofRun}`, faultsHtml(run)),
    section("Conditions", renderHtmlFacts(conditions(outcome, story))),
    section("Reproduce", reproduce(replayCommand(outcome, story, files), files, run.redact)),
  ];

  const { headline, tally } = story;
  const header = `${headlineHtml(headline)}
<p class="lead">${e(experiment.spec.description ?? "")}</p>
${reasonsHtml(story.others)}${caveatHtml(outcome)}
${cardsHtml(outcome, story)}`;
  return renderHtmlReport({ name, date, verdict, headline, tally, header, sections });
}

function observations(run: Run): string {
  const { workloads, histories } = run;
  const parts = workloads.map(
    (workload) =>
      `<p class="soft">${e(workloadLine(workload))}.</p>${workload.anomalies.map((each) => anomalyHtml(each, { withDetails: true })).join("")}`,
  );
  return parts.join("") + historySection(histories) + errorsHtml(run);
}

function allRuns({ runs, featured }: Story): string {
  const withLogs = runs
    .filter((each) => each !== featured && each.verdict !== "passed")
    .slice(0, MAX_OTHER_LOGS);
  const details = (story: RunStory) => {
    const { run, number, headline, reasons } = story;
    if (story === featured) return '<p class="caption">This run is shown above.</p>';
    const others = reasonsHtml(reasons.filter((reason) => reason !== headline));
    if (number > MAX_TIMELINES) return others;
    return (
      others +
      timeline(run) +
      observations(run) +
      (withLogs.includes(story) ? logsHtml(run) : "") +
      faultsHtml(run)
    );
  };
  const row = (story: RunStory) => {
    const { run, number, verdict, headline } = story;
    const summary = `Run ${number} <b>${verdict}</b>: ${e(headline)} <span class="soft">(seed ${run.seed})</span>`;
    return `<details class="run ${verdict}"><summary>${summary}</summary>${details(story)}</details>`;
  };
  return runs.map(row).join("\n");
}

function measurements(outcome: Outcome): string {
  const measured = figures(outcome);
  const formatNote = ({ median, spread, limit, kept }: (typeof measured)[number]) => {
    const details = [spread, limit ? `limit ${e(limit)}` : ""].filter(Boolean).join(", ");
    return `<b${kept ? "" : ' class="exceeded"'}>${median}</b>${details && ` <small class="soft">${details}</small>`}`;
  };
  const chart = milestones(
    measured.map((figure) => {
      const { name, values, limitMs } = figure;
      return {
        name,
        values: [values],
        ...(limitMs === undefined ? {} : { limit: limitMs }),
        note: formatNote(figure),
      };
    }),
  );
  const failures = measured
    .filter(({ name }) => !isDuration(name))
    .map((figure) => `<p>${figure.label}: ${formatNote(figure)}</p>`);
  const legend = `${outcome.runs.length > 1 ? "Each dot is a run, and the line is the median. " : ""}A dashed red line is a limit.`;
  return `${chart && `<p class="caption">${legend}</p>${chart}`}${failures.join("")}`;
}

/** Renders each fault with its effect, and everything that the terminal showed. */
function faultsHtml({ impacts, events, observations: { injectedMs } }: Run): string {
  const texts = impacts.map(({ what, effect, tookEffect }) => {
    if (!tookEffect) return `No effect on ${what}: ${effect}`;
    return effect.includes(what) ? effect : `${what}: ${effect}`;
  });
  const lines = events
    .slice(0, MAX_PROGRESS_LINES)
    .map(
      ({ atMs, text }) =>
        `<span></span><span>${seconds(atMs - injectedMs)}</span><span>${e(text)}</span>`,
    );
  const title =
    events.length > lines.length
      ? `The first ${lines.length} of ${events.length} lines of the experiment's output`
      : "The experiment's output";
  const output =
    lines.length > 0
      ? `<details><summary>${title}</summary><div class="events">${lines.join("")}</div></details>`
      : "";
  return `${list(texts) || "<p>No fault was injected.</p>"}${output}`;
}

function reproduce(command: string, files: readonly SourceFile[], redact: Run["redact"]): string {
  const listings = files.map(({ name, text }) => {
    const isPrintable = text.length <= MAX_FILE_LENGTH && !/[^\P{Cc}\n\r\t]/u.test(text);
    const body = isPrintable
      ? `<pre>${e(redact(text))}</pre>`
      : '<p class="caption">This file is too large or not text.</p>';
    return `<details><summary>${e(name)}</summary>${body}</details>`;
  });
  return `<pre>${e(command)}</pre>
<p class="caption">Run it next to ${files.length > 1 ? "these files" : "this file"}, on a cluster with the same application. The seed selects the same targets, but the outcome also depends on timing.</p>
${listings.join("")}`;
}
