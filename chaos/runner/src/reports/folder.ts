import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { toHtml } from "../report/html.ts";
import { toJson, toJUnit } from "../report/machine.ts";
import type { Outcome } from "../run/run-all.ts";
import type { FormerReport } from "./overview.ts";

/** Writes the report in all forms and returns the path of the page. */
export function writeReport(folder: string, outcome: Outcome, replay: string, date: string): string {
  mkdirSync(folder, { recursive: true });
  const path = join(folder, `${outcome.experiment.metadata.name}-${date.replaceAll(/[-:]/g, "")}`);
  writeFileSync(`${path}.json`, toJson(outcome, date));
  writeFileSync(`${path}.xml`, toJUnit(outcome));
  writeFileSync(`${path}.html`, toHtml(outcome, replay, date));
  return `${path}.html`;
}

/** Reads the reports of a folder. Other JSON files are left out. */
export function readReports(folder: string): FormerReport[] {
  let names: string[] = [];
  try {
    names = readdirSync(folder).filter((name) => name.endsWith(".json"));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  return names.flatMap((name) => {
    const report = JSON.parse(readFileSync(join(folder, name), "utf8")) as Partial<FormerReport>;
    const { experiment, date, verdict, runs } = report;
    if (!experiment || !date || !verdict || !runs) return [];
    return { experiment, date, verdict, runs, page: join(folder, name.replace(/json$/, "html")) };
  });
}
