import { readdirSync } from "node:fs";
import { join } from "node:path";
import { errorMessage, findBug, unlessErrorCode } from "@flotilla/base";
import { readUserJson } from "@flotilla/process/read-input.ts";
import * as z from "zod";
import { METRICS } from "../measure/metrics.ts";
import type { Outcome } from "../run/run-all.ts";
import type { SourceFile } from "./conditions.ts";
import { toHtml } from "./html.ts";
import { toJson, toJUnit } from "./machine-readable.ts";
import { toMarkdown } from "./markdown.ts";
import type { SavedReport } from "./overview.ts";
import { historyLines } from "./workloads.ts";
import { nameReport, writeFormats, writeReportFile } from "./writers/files.ts";

/**
 * Writes the report as JSON, JUnit XML, Markdown and HTML, and the history of its workloads.
 * Returns the path of the HTML file.
 */
export function writeReport(
  dir: string,
  outcome: Outcome,
  files: readonly SourceFile[],
  date: string,
): string {
  const path = join(dir, nameReport(outcome.experiment.metadata.name, date));
  if (outcome.experiment.spec.workloads.length > 0) {
    writeReportFile(`${path}.history.jsonl`, historyLines(outcome.runs));
  }
  writeFormats(path, {
    json: toJson(outcome, date),
    xml: toJUnit(outcome),
    md: toMarkdown(outcome, files),
    html: toHtml(outcome, files, date),
  });
  return `${path}.html`;
}

/** The fields of a JSON report that commands read back. */
const REPORT = z.object({
  experiment: z.string(),
  date: z.string(),
  verdict: z.string(),
  distribution: z.string().optional(),
  failoverShortcuts: z.array(z.string()).optional(),
  flags: z.array(z.string()).optional(),
  proxyMode: z.string().optional(),
  caveat: z.string().optional(),
  runs: z.array(
    z.object({
      metrics: z.object(
        Object.fromEntries(Object.keys(METRICS).map((name) => [name, z.number().nullish()])),
      ),
    }),
  ),
});

/**
 * Reads the JSON report of an experiment.
 * @throws Error that names the file and the field if it is something else
 */
export function readReport(path: string): SavedReport {
  const { data, error } = REPORT.safeParse(readUserJson(path));
  if (data) return { ...data, page: path.replace(/json$/, "html") };

  const { path: field = [], message } = error.issues[0] ?? {};
  const reason = field.length > 0 ? `${z.core.toDotPath(field)}: ${message}` : message;
  throw new Error(`${path} is not the JSON report of an experiment (${reason})`);
}

/**
 * Reads the reports in a directory.
 * @param onSkipped gets the reason for each other JSON file
 */
export function readReports(dir: string, onSkipped: (reason: string) => void): SavedReport[] {
  const names = unlessErrorCode(["ENOENT"], () => readdirSync(dir)) ?? [];
  const reports: SavedReport[] = [];
  for (const name of names.filter((each) => each.endsWith(".json"))) {
    try {
      reports.push(readReport(join(dir, name)));
    } catch (error) {
      if (findBug(error)) throw error;
      onSkipped(errorMessage(error));
    }
  }
  return reports;
}
