// An exam is a series of drills with one time limit and without hints. Its clock only runs while a
// drill is open.

import type { Topic } from "@flotilla/recording/drill-api.ts";
import type { Catalog, Cause, Level, Needs } from "./format.ts";
import { type Draw, findDraw, fits, pickCauses } from "./generate.ts";
import { type Attempt, computeElapsed, computePoints } from "./journal.ts";
import type { ExamView } from "./view.ts";

const LEVELS: readonly Level[] = [1, 2, 2, 3, 3];
const LIMIT_MS = 60 * 60_000;
/** The passing score of the CKA exam. */
const PASS_PERCENT = 66;

export interface Exam {
  seed: number;
  draws: Draw[];
  /** The drills before the current one. */
  done: { points: number; elapsedMs: number }[];
}

/**
 * Plans an exam in which no cause occurs twice. Returns undefined if too few causes fit the
 * cluster.
 */
export function planExam(
  catalog: Catalog,
  seed: number,
  topic: Topic | undefined,
  cluster: Needs,
): Exam | undefined {
  const used = new Set<Cause>();
  const draws: Draw[] = [];
  for (const level of LEVELS) {
    const draw = findDraw(
      catalog,
      { seed, level, ...(topic && { topic }) },
      (cause) => fits(cause.needs, cluster) && !used.has(cause),
    );
    if (!draw) return undefined;
    draws.push(draw);
    for (const cause of pickCauses(catalog, draw)) used.add(cause);
  }
  return { seed, draws, done: [] };
}

/** Returns the exam with the current drill among those that are done. */
export const advanceExam = (exam: Exam, current: Attempt, nowMs: number): Exam => ({
  ...exam,
  done: [
    ...exam.done,
    { points: computePoints(current), elapsedMs: computeElapsed(current, nowMs) },
  ],
});

const sum = (numbers: readonly number[]): number =>
  numbers.reduce((total, number) => total + number, 0);

/** Returns the time at which the current drill times out. */
export const getDeadline = ({ done }: Exam, { started }: Attempt): number =>
  started.atMs + LIMIT_MS - sum(done.map(({ elapsedMs }) => elapsedMs));

export function buildExamView(exam: Exam, current: Attempt, nowMs: number): ExamView {
  const isFinished = current.progress.state === "finished";
  const points = (isFinished ? advanceExam(exam, current, nowMs) : exam).done.map(
    (drill) => drill.points,
  );
  const remainingMs = Math.max(
    0,
    getDeadline(exam, current) - current.started.atMs - computeElapsed(current, nowMs),
  );
  const count = exam.draws.length;
  const percent = Math.round(sum(points) / count);
  const isOver = isFinished && (points.length === count || remainingMs === 0);
  return {
    seed: exam.seed,
    number: exam.done.length + 1,
    count,
    remainingMs,
    points,
    ...(isOver && { result: { percent, passed: percent >= PASS_PERCENT } }),
  };
}
