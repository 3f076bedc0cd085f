import type { Run } from "../run/run-once.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { list, seconds } from "./writers/html.ts";
import { MAX_LOG_SOURCES } from "./writers/style.ts";

const MAX_MARKS = 100;

/**
 * Renders the pods' logs and events in one list, between what the experiment did and found. Its
 * filters need no script.
 */
export function logsHtml({ logs, events, workloads, observations: { injectedMs } }: Run): string {
  const { entries, total, gaps } = logs;
  const missing =
    gaps.length > 0
      ? `<details><summary>Some logs are incomplete</summary>${list(gaps)}</details>`
      : "";
  if (entries.length === 0) return missing;

  const sources = [
    ...new Set(entries.filter(({ kind }) => kind === "log").map(({ source }) => source)),
  ]
    .sort()
    .slice(0, MAX_LOG_SOURCES);

  const row = (atMs: number, classes: string, source: string, text: string) => ({
    atMs,
    html: `<div class="${classes}"><time>${seconds(atMs)}</time><b>${e(source)}</b><span>${e(text)}</span></div>`,
  });

  const marks = events.filter(({ mark }) => mark).slice(0, MAX_MARKS);
  const anomalies = workloads.flatMap(({ name, anomalies }) =>
    anomalies
      .map(
        ({ period, summary }) =>
          period && row(period.fromMs, "mark bad", name, `from here on, ${summary}`),
      )
      .filter((mark) => mark !== undefined),
  );
  const rows = [
    ...marks.map(({ atMs, text }) => row(atMs - injectedMs, "mark", "experiment", text)),
    ...anomalies,
    ...entries.map(({ atMs, source, container, kind, text }) => {
      const classes = sources.includes(source)
        ? `${kind === "log" ? "" : `${kind} `}s${sources.indexOf(source)}`
        : kind === "log"
          ? ""
          : kind;
      return row(
        atMs - injectedMs,
        classes,
        kind === "log" ? [source, container].filter(Boolean).join("/") : `${source} (event)`,
        text,
      );
    }),
  ].sort((a, b) => a.atMs - b.atMs);

  const filters = sources.map(
    (source, i) => `<label><input type="checkbox" class="s${i}" checked> ${e(source)}</label>`,
  );
  const extent =
    entries.length < total
      ? `The ${entries.length} of ${total} lines that are closest to the faults and findings`
      : `All ${total} lines of this run`;
  return `<div class="logs"><p class="caption">${extent}. Values of Secrets are redacted.</p>
${sources.length > 1 ? `<div class="filters">${filters.join("")}</div>` : ""}
<div class="log" tabindex="0" role="region" aria-label="Logs and events">${rows.map(({ html }) => html).join("\n")}</div></div>${missing}`;
}
