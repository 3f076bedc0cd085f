import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { rfc3339 } from "@flotilla/base";
import type { Context } from "@flotilla/cluster-client/context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { getReportDirectory } from "@flotilla/cluster-client/experiment-paths.ts";
import { startBrowser } from "@flotilla/cluster-client/open-browser.ts";
import { type CommonOptions, readSettings } from "@flotilla/cluster-client/settings.ts";
import { compare } from "../report/compare.ts";
import { comparePage } from "../report/compare-page.ts";
import { readReport, readReports } from "../report/files.ts";
import { listReports, summarizeReport, trend } from "../report/overview.ts";

export interface CompareOptions extends CommonOptions {
  /** The paths of two JSON reports. */
  files: [string, string];
  report?: string;
}

/** Runs `flotilla chaos compare`, which prints the differences and writes them as an HTML page. */
export function compareReports({ hostEnv, clock, print }: Context, options: CompareOptions): void {
  const { files } = options;
  const missing = files.find((file) => !existsSync(file));
  if (missing) throw new UsageError(`${missing}: no such file`);
  const dir = getReportDirectory(readSettings(options, hostEnv), options.report);

  const results = [readReport(files[0]), readReport(files[1])] as const;
  const names = [basename(files[0], ".json"), basename(files[1], ".json")] as const;
  const page = join(dir, `compare-${rfc3339(clock.now()).replaceAll(/[-:]/g, "")}.html`);
  mkdirSync(dir, { recursive: true });
  writeFileSync(page, comparePage(results, names));
  print(`${compare(results, names)}Page: ${page}\n`);
}

export interface ReportOptions extends CommonOptions {
  experiment?: string;
  report?: string;
  /** Whether to show the newest report in the browser. */
  open?: boolean;
}

/**
 * Runs `flotilla chaos report`, which lists all reports, or the reports of one experiment over
 * time.
 */
export async function showReports(
  { hostEnv, print, printErr }: Context,
  options: ReportOptions,
): Promise<void> {
  const { experiment = "", open } = options;
  const settings = readSettings(options, hostEnv);
  const dir = getReportDirectory(settings, options.report);

  const warn = (reason: string) => printErr(`Skipped: ${reason}\n`);
  const reports = readReports(dir, warn).filter(
    (report) => experiment === "" || report.experiment === experiment,
  );
  const newest = reports.sort((a, b) => (a.date < b.date ? -1 : 1)).at(-1);
  if (settings.output === "json") {
    print(`${JSON.stringify(reports.map(summarizeReport), null, 2)}\n`);
  } else if (experiment && newest) {
    print(`${trend(reports)}Latest report: ${newest.page}\n`);
  } else {
    print(experiment ? `No report of ${experiment}.\n` : listReports(reports));
  }

  if (open && newest) await startBrowser(newest.page);
}
