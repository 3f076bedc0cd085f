import { uuid } from "@flotilla/base";
import { journalAt } from "@flotilla/exercise-runner/labs/core";
import type { Entry } from "@flotilla/exercises/labs";
import type { SavedLab } from "../dashboard/saved.ts";
import type { BrowserLabEnvironment } from "./environment.ts";

/** Returns the lab in progress with the learner's journal entries. */
export function saveLab(env: BrowserLabEnvironment): SavedLab | undefined {
  const current = env.activeLab();
  return current && { current, entries: journalAt(env, current.journal).read() };
}

/**
 * Resumes a saved lab. It gets a new journal, since it may also continue in the tab where it was
 * saved. This browser signs the journal, because a teacher only accepts results that are signed
 * with the learner's own key.
 */
export function resumeLab(env: BrowserLabEnvironment, { current, entries }: SavedLab): void {
  const { archive, deps } = env;
  const run = uuid(deps.random);
  const { lab } = env.load(current.dir);
  const journal = journalAt(env, archive.pathFor(`${lab.name}-${run}`));
  journal.append(
    entries.map((entry): Entry => (entry.type === "started" ? { ...entry, run } : entry)),
  );
  const [first] = entries;
  if (first?.type === "started" && !archive.hasStudent) env.rememberStudent(first.student);
  env.setCurrent({ ...current, journal: journal.path });
}
