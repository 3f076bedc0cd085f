import { resolve } from "node:path";
import { decodeShape, ShapeError, table } from "@flotilla/base";
import { writeOutputFile } from "@flotilla/process/output-file.ts";
import { readUserJson } from "@flotilla/process/read-input.ts";
import { LabError } from "../errors.ts";
import { allLabs, buildResultsFile } from "../lab/progress.ts";
import { verifyDrills } from "../record/drill-results.ts";
import { type Results, verifyResults } from "../record/results.ts";
import type { Command } from "./command.ts";

/** Writes the best run of each lab, and all drills, into a file that a teacher can check. */
export const results: Command = async ({ labEnv, screen }) => {
  const found = buildResultsFile(labEnv);
  if (!found) throw new LabError(screen.messages.noResults(labEnv.student));
  const path = resolve(labEnv.config.file || found.name);
  writeOutputFile(path, found.text, /^\{\s*"kind": "LabResults"/);
  screen.printMarkdown(screen.messages.written(path));
  return 0;
};

/** Verifies the result files of a class. Exits with 1 if any of them fails. */
export const verify: Command = async ({ labEnv, screen }) => {
  const files = labEnv.config.args.map(readResults);

  const reports = verifyResults(files, allLabs(labEnv));
  const drills = verifyDrills(files);
  const { reportHead, drillReportHead, outcome, verdict, limits } = screen.messages;
  if (labEnv.config.json) {
    screen.raw(`${JSON.stringify([...reports, ...drills], null, 2)}\n`);
  } else {
    const rows = reports.map(({ student, lab, steps, predictions, hints, minutes, problem }) => [
      student,
      lab,
      steps,
      predictions,
      String(hints),
      String(minutes),
      verdict[problem ?? "good"],
    ]);

    const drillRows = drills.map((report) => [
      report.student,
      report.drill,
      String(report.seed ?? "-"),
      report.exam ? `${report.exam.seed} (${report.exam.number}/${report.exam.count})` : "-",
      String(report.attempt),
      outcome[report.outcome],
      ...[report.points, report.hints, report.minutes].map(String),
      verdict[report.problem ?? "good"],
    ]);

    if (rows.length > 0) screen.raw(`${table([reportHead, ...rows])}\n`);
    if (drillRows.length > 0) screen.raw(`${table([drillReportHead, ...drillRows])}\n`);
    screen.printMarkdown(limits);
  }

  return [...reports, ...drills].some(({ problem }) => problem !== undefined) ? 1 : 0;
};

const RESULTS = {
  "student!": "string",
  "key!": "string",
  "runs!": [["string"]],
  drills: [["string"]],
} as const;

/**
 * Reads a results file.
 * @throws Error that names the file
 */
export function readResults(path: string): Results {
  const content = readUserJson(path) as Partial<Results> | null;
  if (content?.kind !== "LabResults") throw new LabError(`${path} is not a lab results file`);

  try {
    return decodeShape<Results>(content, RESULTS);
  } catch (error) {
    if (!(error instanceof ShapeError)) throw error;
    throw new LabError(`${path}: ${error.message}`, { cause: error });
  }
}
