import { table } from "@flotilla/base";
import type { Outcome } from "../run/run-all.ts";
import { figures } from "./figures.ts";
import { headlineOf } from "./headline.ts";
import { historyLine } from "./history.ts";
import { latencyText } from "./latency.ts";
import { outputsText } from "./outputs.ts";
import { roleLines } from "./roles.ts";
import { shortcutsText } from "./shortcuts.ts";
import { anomaliesText, workloadLine } from "./workloads.ts";

/** The end of what `flotilla chaos run` prints: the verdict, why, and the metrics. */
export function summary(outcome: Outcome): string {
  const { verdict, runs } = outcome;
  const { headline, others } = headlineOf(outcome);
  const rows = figures(outcome).map(({ label, limit, median, runs, kept }) => {
    return [label, limit || "-", median, `${runs.join(", ")}${kept ? "" : "  <- over the limit"}`];
  });
  const histories = new Set(runs.flatMap((run) => [...run.workloads.map(workloadLine), ...run.histories.map(historyLine)]));
  return [
    `${verdict.toUpperCase()}${headline ? `: ${headline}` : ""}\n`,
    ...[...others, ...histories, ...roleLines(runs)].map((line) => `  ${line}\n`),
    `  Failover shortcuts: ${shortcutsText(outcome.failoverShortcuts)}\n`,
    anomaliesText(runs),
    outputsText(runs),
    rows.length > 0 ? table([["", "LIMIT", "MEDIAN", "RUNS"], ...rows], "  ") : "",
    latencyText(runs),
  ].join("");
}
