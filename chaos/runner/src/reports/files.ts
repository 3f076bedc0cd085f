import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SourceFile } from "../report/conditions.ts";
import { toHtml } from "../report/html.ts";
import { toJson, toJUnit } from "../report/machine-readable.ts";
import { toMarkdown } from "../report/markdown.ts";
import { historyLines } from "../report/workloads.ts";
import type { Outcome } from "../run/run-all.ts";
import type { SavedReport } from "./overview.ts";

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
  mkdirSync(dir, { recursive: true });
  const path = join(dir, `${outcome.experiment.metadata.name}-${date.replaceAll(/[-:]/g, "")}`);
  writeFileSync(`${path}.json`, toJson(outcome, date));
  writeFileSync(`${path}.xml`, toJUnit(outcome));
  writeFileSync(`${path}.md`, toMarkdown(outcome, files));
  if (outcome.experiment.spec.workloads.length > 0)
    writeFileSync(`${path}.history.jsonl`, historyLines(outcome.runs));
  writeFileSync(`${path}.html`, toHtml(outcome, files, date));
  return `${path}.html`;
}

/** Reads the reports in a directory, skipping other JSON files. */
export function readReports(dir: string): SavedReport[] {
  let names: string[] = [];
  try {
    names = readdirSync(dir).filter((name) => name.endsWith(".json"));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  return names.flatMap((name) => {
    const report = JSON.parse(readFileSync(join(dir, name), "utf8")) as Partial<SavedReport>;
    const { experiment, date, verdict, runs } = report;
    if (!experiment || !date || !verdict || !runs) return [];
    return { experiment, date, verdict, runs, page: join(dir, name.replace(/json$/, "html")) };
  });
}
