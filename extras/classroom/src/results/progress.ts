import type { ConfigMap } from "@flotilla/api";
import type { LabRow } from "@flotilla/exercises/labs";

/**
 * Keys in the ConfigMap with the results of a student: the file for `flotilla lab verify`, and a
 * summary.
 */
export const RESULTS = "results.json";
export const PROGRESS = "progress.json";

/** A student's progress in one lab. */
export type LabProgress = Pick<LabRow, "number" | "name" | "done" | "steps">;

export const getProgress = (rows: readonly LabRow[]): LabProgress[] =>
  rows
    .filter(({ done }) => done > 0)
    .map(({ number, name, done, steps }) => ({ number, name, done, steps }));

/**
 * Counts the labs that a student has completed.
 * @param labs numbers or names of those that count; empty: all
 */
export function labsDone(results: ConfigMap | undefined, labs: readonly string[] = []): number {
  const rows = JSON.parse(results?.data?.[PROGRESS] ?? "[]") as LabProgress[];
  const counts = ({ number, name }: LabProgress) =>
    labs.length === 0 || labs.some((lab) => lab === name || Number(lab) === Number(number));
  return rows.filter((row) => row.done === row.steps && counts(row)).length;
}
