// The top of the HTML report, which the dashboard shows too.
import type { MetricName } from "../measure/metrics.ts";
import type { Outcome } from "../run/run-all.ts";
import { findCaveat } from "./conditions.ts";
import { figures } from "./figures.ts";
import type { Story } from "./story.ts";
import { escapeXml as e } from "./writers/escape.ts";
import { sentenceClass } from "./writers/html.ts";

const HEADLINE_LENGTH_LONG = 130;
const MAX_CARDS = 4;
/** The metrics that are preferred for cards, the most important first. */
const KEY_METRICS: readonly MetricName[] = [
  "dataLoss",
  "downtime",
  "evictionRate",
  "election",
  "errorRate",
  "longestGap",
  "failedRequests",
  "recovery",
  "rescheduling",
];

export function headlineHtml(headline: string): string {
  const lengthClass = headline.length > HEADLINE_LENGTH_LONG ? "long" : "";
  const classes = [sentenceClass(headline), lengthClass].join(" ").trim();
  return `<h1 class="${classes}">${e(headline)}</h1>`;
}

export const reasonsHtml = (reasons: readonly string[]): string =>
  reasons.length > 0
    ? `<ul class="reasons">${reasons.map((text) => `<li class="${sentenceClass(text)}">${e(text)}</li>`).join("")}</ul>`
    : "";

const card = (label: string, value: string, note: string, { isBad }: { isBad: boolean }): string =>
  `<div class="card${isBad ? " over" : ""}"><span class="sentence">${e(label)}</span><b>${e(value)}</b><small>${e(note)}</small></div>`;

/**
 * Renders the few figures that matter most. They come from the run in the headline, or are the
 * medians if all runs passed.
 */
export function cardsHtml({ experiment, verdict, runs }: Outcome, { featured }: Story): string {
  const shown = verdict === "passed" ? runs : [featured.run];
  const workloads = shown.flatMap((run) => run.workloads);
  const sum = (outcome: "ok" | "fail" | "info") =>
    workloads.reduce((total, { writes }) => total + writes[outcome], 0);
  const writes =
    workloads.length > 0
      ? [
          card(
            "acknowledged writes",
            String(sum("ok")),
            `${sum("fail")} failed, ${sum("info")} unknown`,
            { isBad: false },
          ),
        ]
      : [];

  const hasLost = workloads.some(({ anomalies }) => anomalies.some(({ kind }) => kind === "lost"));
  // These two only repeat what a workload's downtime and counts say.
  const isRedundant = (name: MetricName) =>
    workloads.length > 0 && (name === "longestGap" || name === "failedRequests");
  const rank = (name: MetricName) =>
    KEY_METRICS.includes(name) ? KEY_METRICS.indexOf(name) : KEY_METRICS.length;
  const cards = figures({ experiment, runs: shown })
    // A time of 0 means that the fault had no such effect, which is only news if it is about data.
    .filter(
      ({ name, kept, values }) =>
        !kept ||
        (!isRedundant(name) &&
          (values.some(Boolean) || name === "dataLoss" || name === "failedRequests")),
    )
    .sort((a, b) => Number(a.kept) - Number(b.kept) || rank(a.name) - rank(b.name))
    .slice(0, MAX_CARDS - writes.length)
    .map(({ name, label, median, limit, kept, values }) => {
      const note = [values.length > 1 ? "median" : "", limit ? `limit ${limit}` : ""]
        .filter(Boolean)
        .join(", ");
      const isNone = name === "dataLoss" && workloads.every(({ lostWindow }) => !lostWindow);
      return card(label, isNone ? "none" : median, note, {
        isBad: !kept || (name === "dataLoss" && hasLost),
      });
    });

  return `<div class="cards">${[...writes, ...cards].join("")}</div>`;
}

export function caveatHtml(outcome: Outcome): string {
  const caveat = findCaveat(outcome);
  return caveat ? `<p class="caption">${e(caveat)}</p>` : "";
}
