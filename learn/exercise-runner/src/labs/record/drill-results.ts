import {
  type Attempt,
  computeElapsed,
  computePoints,
  type DrillEntry,
  type Outcome,
  replayDrill,
} from "@flotilla/exercises/drills/journal.ts";
import { entryIn, isIntact } from "./chain.ts";
import { isWellFormed } from "./entries.ts";
import { isInOrder, type Report, type Results, withCopiesMarked } from "./results.ts";

/** An attempt at a drill as a teacher sees it. */
export interface DrillReport
  extends Pick<Report, "student" | "run" | "hints" | "minutes" | "problem"> {
  /** The drill's causes, joined with "+". */
  drill: string;
  seed?: number;
  /**
   * Counts the student's attempts with these causes. After the first, they have seen the solution.
   */
  attempt: number;
  exam?: Attempt["started"]["exam"];
  outcome: Outcome | "unfinished";
  points: number;
}

/**
 * Verifies the drills in the result files of a class. Points are computed from the journals, not
 * read from them.
 */
export function verifyDrills(files: readonly Results[]): DrillReport[] {
  const reports = files.flatMap(({ student, key, drills = [] }) => {
    const own = drills.map((lines) => buildReport(student, key, lines));
    return own.map((report, i) => ({
      ...report,
      attempt: own.slice(0, i + 1).filter(({ drill }) => drill === report.drill).length,
    }));
  });
  return withCopiesMarked(reports);
}

function buildReport(
  student: string,
  key: string,
  lines: readonly string[],
): Omit<DrillReport, "attempt"> {
  const entries = isIntact(lines, key) && isWellFormed(lines) ? lines.map(entryIn<DrillEntry>) : [];
  if (entries[0]?.type !== "drill-started") {
    return {
      student,
      drill: "?",
      run: "",
      outcome: "unfinished",
      points: 0,
      hints: 0,
      minutes: 0,
      problem: "changed",
    };
  }

  const attempt = replayDrill(entries);
  const { started, progress, hinted } = attempt;
  const report = {
    student,
    drill: started.causes.join("+"),
    run: started.run,
    seed: started.seed,
    ...(started.exam && { exam: started.exam }),
    ...(progress.state === "finished"
      ? { outcome: progress.outcome, points: computePoints(attempt) }
      : { outcome: "unfinished" as const, points: 0 }),
    hints: hinted.length,
    minutes: Math.round(computeElapsed(attempt, entries.at(-1)?.atMs ?? started.atMs) / 6000) / 10,
  };

  if (started.student !== student) return { ...report, problem: "copied" };
  return isInOrder(entries) ? report : { ...report, problem: "impossible-times" };
}
