import {
  type Entry,
  getMinutes,
  gradePredictions,
  type Lab,
  type Run,
  replay,
  valuesFor,
} from "@flotilla/exercises/labs";
import type { Archive } from "./archive.ts";
import { entryIn, isIntact } from "./chain.ts";
import { isWellFormed, readJournalLines } from "./entries.ts";

/** The results file that a learner submits. */
export interface Results {
  kind: "LabResults";
  student: string;
  /** The public key of the host on which the labs were run. */
  key: string;
  /** The lines of each journal. */
  runs: string[][];
  /** The lines of the journal of each attempt at a drill. */
  drills?: string[][];
}

/** A run as a teacher sees it. */
export interface Report {
  student: string;
  lab: string;
  run: string;
  steps: string;
  predictions: string;
  hints: number;
  minutes: number;
  /** The failed check, if any. */
  problem?: "changed" | "unknown-lab" | "other-values" | "impossible-times" | "copied";
}

/**
 * Returns the lines of a student's journals, oldest first.
 * @param start the type of the first entry, which tells labs from drills
 */
export const listJournals = (
  archive: Archive,
  student: string,
  start: "started" | "drill-started" = "started",
): string[][] =>
  archive
    .list()
    .map((path) => readJournalLines(archive, path))
    .filter(([first]) => {
      const entry = first ? entryIn<{ type: string; student?: string }>(first) : undefined;
      return entry?.type === start && entry.student === student;
    })
    .sort(([a], [b]) => entryIn(a!).atMs - entryIn(b!).atMs);

/** Keeps the run of each lab that got furthest, and the later one of two that got equally far. */
export function bestRuns(runs: readonly string[][], labs: ReadonlyMap<string, Lab>): string[][] {
  const best = new Map<string, { lines: string[]; step: number }>();
  for (const lines of runs) {
    const entries = lines.map(entryIn<Entry>);
    const lab = labs.get((entries[0] as Entry & { type: "started" }).lab);
    if (!lab) continue;
    const { step } = replay(lab, entries);
    if (step >= (best.get(lab.name)?.step ?? 0)) best.set(lab.name, { lines, step });
  }
  return [...best.values()].map(({ lines }) => lines);
}

/**
 * Verifies the result files of a class. A run that appears in several learners' files is reported
 * as copied.
 */
export function verifyResults(files: readonly Results[], labs: ReadonlyMap<string, Lab>): Report[] {
  return withCopiesMarked(
    files.flatMap(({ student, key, runs }) =>
      runs.map((lines) => buildReport(student, key, lines, labs)),
    ),
  );
}

export function withCopiesMarked<R extends Pick<Report, "student" | "run" | "problem">>(
  reports: readonly R[],
): R[] {
  return reports.map((report) => {
    const others = reports.filter(
      ({ run, student }) => run === report.run && run !== "" && student !== report.student,
    );
    return report.problem === undefined && others.length > 0
      ? { ...report, problem: "copied" }
      : report;
  });
}

function buildReport(
  student: string,
  key: string,
  lines: readonly string[],
  labs: ReadonlyMap<string, Lab>,
): Report {
  const emptyReport = {
    student,
    lab: "?",
    run: "",
    steps: "-",
    predictions: "-",
    hints: 0,
    minutes: 0,
  };
  if (!isIntact(lines, key) || !isWellFormed(lines)) return { ...emptyReport, problem: "changed" };
  const entries = lines.map(entryIn<Entry>);
  const first = entries[0];
  if (first?.type !== "started") return { ...emptyReport, problem: "changed" };
  const lab = labs.get(first.lab);
  if (!lab) return { ...emptyReport, lab: first.lab, run: first.run, problem: "unknown-lab" };
  const run = replay(lab, entries);
  const report = { ...statistics(lab, run), student, lab: lab.name, run: first.run };
  const values = valuesFor(lab.name, lab.spec, student);
  if (first.student !== student || JSON.stringify(values) !== JSON.stringify(first.values)) {
    return { ...report, problem: "other-values" };
  }
  return isInOrder(entries) ? report : { ...report, problem: "impossible-times" };
}

function statistics(
  lab: Lab,
  run: Run,
): Pick<Report, "steps" | "predictions" | "hints" | "minutes"> {
  const verdicts = gradePredictions(lab, run);
  const predictionCount = lab.spec.steps.flatMap(({ predict }) => predict).length;
  return {
    steps: `${run.step}/${lab.spec.steps.length}`,
    predictions:
      predictionCount === 0
        ? "-"
        : `${verdicts.filter(({ right }) => right).length}/${predictionCount}`,
    hints: [...run.hints.values()].reduce((sum, count) => sum + count, 0),
    minutes: getMinutes(run),
  };
}

/**
 * How far a journal's timestamps may go backward, since concurrent writers may append slightly out
 * of order.
 */
const REORDER_TOLERANCE_MS = 2_000;
export const isInOrder = (entries: readonly { atMs: number }[]): boolean =>
  entries.every(({ atMs }, i) => atMs >= (entries[i - 1]?.atMs ?? atMs) - REORDER_TOLERANCE_MS);
