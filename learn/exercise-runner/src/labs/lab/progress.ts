import { buildLabRow, type Entry, type Lab, type LabRow, replay } from "@flotilla/exercises/labs";
import { entryIn } from "../record/chain.ts";
import { bestRuns, listJournals, type Results } from "../record/results.ts";
import type { LabEnvironment } from "./environment.ts";

export const allLabs = (labEnv: LabEnvironment): ReadonlyMap<string, Lab> =>
  new Map(labEnv.dirs.map((dir) => labEnv.load(dir).lab).map((lab) => [lab.name, lab]));

/** Returns all labs with the learner's progress. */
export function getProgress(labEnv: LabEnvironment): LabRow[] {
  const found = labEnv.dirs.map((dir) => labEnv.load(dir));
  const byName = new Map(found.map(({ lab }) => [lab.name, lab]));
  const runs = bestRuns(listJournals(labEnv.archive, labEnv.student), byName).map((lines) =>
    lines.map(entryIn<Entry>),
  );
  const steps = (lab: Lab) => {
    const entries = runs.find(([first]) => first?.type === "started" && first.lab === lab.name);
    return entries ? replay(lab, entries).step : 0;
  };
  return found.map((each) => buildLabRow(each, steps(each.lab), labEnv.language));
}

/**
 * Returns the name and contents of the results file, with the best run of each lab and all drills.
 * Undefined if there are none.
 */
export function buildResultsFile(
  labEnv: LabEnvironment,
): { name: string; text: string } | undefined {
  const { student, key, archive } = labEnv;
  const runs = bestRuns(listJournals(archive, student), allLabs(labEnv));
  const drills = listJournals(archive, student, "drill-started");
  if (runs.length + drills.length === 0) return undefined;
  const content: Results = {
    kind: "LabResults",
    student,
    key: key.public,
    runs,
    ...(drills.length > 0 && { drills }),
  };
  return {
    name: `labs-${student.replaceAll(/[^\p{L}\p{N}]+/gu, "-")}.json`,
    text: `${JSON.stringify(content, null, 1)}\n`,
  };
}
