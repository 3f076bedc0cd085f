import { table } from "@flotilla/base";
import { METRICS, type MetricName } from "../measure/metrics.ts";
import { format } from "../measure/verdict.ts";
import { type Result, valuesOf } from "../report/compare.ts";
import { median } from "../report/figures.ts";

/** A former report: what its JSON says, and the path of its page. */
export interface FormerReport extends Result {
  date: string;
  verdict: string;
  page: string;
}

/** What programs read of a report. */
export const summaryOf = ({ experiment, date, verdict, runs, page }: FormerReport): object => {
  return { experiment, date, verdict, runs: runs.length, page };
};

/** Lists the reports of all experiments, with the newest last. */
export function listReports(reports: readonly FormerReport[]): string {
  const rows = inOrder(reports).map(({ experiment, date, verdict, runs, page }) => [experiment, date, verdict, String(runs.length), page]);
  return rows.length > 0 ? table([["EXPERIMENT", "DATE", "VERDICT", "RUNS", "PAGE"], ...rows]) : "No reports.\n";
}

/** Shows the medians of one experiment over time, so that it shows if a cluster has become slower. */
export function trend(reports: readonly FormerReport[]): string {
  const metrics = (Object.keys(METRICS) as MetricName[]).filter((name) => reports.some((report) => valuesOf(report, name).length > 0));
  const rows = inOrder(reports).map((report) => {
    const medians = metrics.map((name) => {
      const values = valuesOf(report, name);
      return values.length > 0 ? format(name, median(values)) : "-";
    });
    return [report.date, report.verdict, String(report.runs.length), ...medians];
  });
  return table([["DATE", "VERDICT", "RUNS", ...metrics.map((name) => METRICS[name].toUpperCase())], ...rows]);
}

const inOrder = (reports: readonly FormerReport[]): FormerReport[] => [...reports].sort((a, b) => (a.date < b.date ? -1 : 1));
