import { uuid } from "@flotilla/base";
import { journalAt } from "@flotilla/lab-runner/core";
import type { Entry } from "@flotilla/labs";
import type { SavedLab } from "../dashboard/saved.ts";
import type { TabDesk } from "./environment.ts";

/** Returns the lab in progress with the learner's journal entries. */
export function saveLab(desk: TabDesk): SavedLab | undefined {
  const current = desk.ongoing();
  return current && { current, entries: journalAt(desk, current.journal).read() };
}

/**
 * Resumes a saved lab. It gets a new journal, since it may also continue in the tab where it was saved. This browser signs the journal,
 * because a teacher only accepts results that are signed with the learner's own key.
 */
export function resumeLab(desk: TabDesk, { current, entries }: SavedLab): void {
  const { archive, deps: ports } = desk;
  const run = uuid(ports.random);
  const { lab } = desk.load(current.dir);
  const journal = journalAt(desk, archive.pathFor(`${lab.name}-${run}`));
  journal.append(entries.map((entry): Entry => (entry.type === "started" ? { ...entry, run } : entry)));
  const [first] = entries;
  if (first?.type === "started" && !archive.hasStudent) desk.rememberStudent(first.student);
  desk.setCurrent({ ...current, journal: journal.path });
}
