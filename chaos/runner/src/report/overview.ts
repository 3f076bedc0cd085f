import { table } from "@flotilla/base";
import { METRICS, type MetricName } from "../measure/metrics.ts";
import { format } from "../measure/verdict.ts";
import { getValues, type Result } from "./compare.ts";
import { median } from "./figures.ts";

/** A saved report: its JSON content and the path of its HTML file. */
export interface SavedReport extends Result {
  date: string;
  verdict: string;
  page: string;
}

/** Returns the machine-readable summary of a report. */
export const summarizeReport = ({ experiment, date, verdict, runs, page }: SavedReport): object => {
  return { experiment, date, verdict, runs: runs.length, page };
};

/** Lists the reports of all experiments, with the newest last. */
export function listReports(reports: readonly SavedReport[]): string {
  const rows = inOrder(reports).map(({ experiment, date, verdict, runs, page }) => [
    experiment,
    date,
    verdict,
    String(runs.length),
    page,
  ]);
  return rows.length > 0
    ? table([["EXPERIMENT", "DATE", "VERDICT", "RUNS", "PAGE"], ...rows])
    : "No reports.\n";
}

/** Shows the medians of one experiment over time, to reveal regressions. */
export function trend(reports: readonly SavedReport[]): string {
  const metrics = (Object.keys(METRICS) as MetricName[]).filter((name) =>
    reports.some((report) => getValues(report, name).length > 0),
  );
  const rows = inOrder(reports).map((report) => {
    const medians = metrics.map((name) => {
      const values = getValues(report, name);
      return values.length > 0 ? format(name, median(values)) : "-";
    });
    return [report.date, report.verdict, String(report.runs.length), ...medians];
  });
  return table([
    ["DATE", "VERDICT", "RUNS", ...metrics.map((name) => METRICS[name].toUpperCase())],
    ...rows,
  ]);
}

const inOrder = (reports: readonly SavedReport[]): SavedReport[] =>
  [...reports].sort((a, b) => (a.date < b.date ? -1 : 1));
