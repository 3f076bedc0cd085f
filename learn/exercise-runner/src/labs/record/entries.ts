// Checks the entries of journals. A student can sign anything, and a disk can damage a line.
import { decodeShape, type ObjectShape, ShapeError } from "@flotilla/base";
import type { DrillEntry } from "@flotilla/exercises/drills/journal.ts";
import type { Entry } from "@flotilla/exercises/labs";
import type { Archive } from "./archive.ts";

const STARTED = { "run!": "string", "student!": "string" } as const;

const LAB_ENTRIES: Record<Entry["type"], ObjectShape> = {
  started: { ...STARTED, "lab!": "string", "values!": {}, failoverShortcuts: ["string"] },
  answered: { "question!": "string", "value!": "string" },
  hinted: { "step!": "string" },
  recorded: { "name!": "string" },
  done: { "step!": "string" },
};

const DRILL_ENTRIES: Record<DrillEntry["type"], ObjectShape> = {
  "drill-started": {
    ...STARTED,
    "causes!": ["string"],
    seed: "number",
    exam: { "seed!": "number", "number!": "number", "count!": "number" },
  },
  hinted: { "cause!": "string", sinceMs: "number" },
  checked: { failed: "string", sinceMs: "number" },
  reset: { sinceMs: "number" },
  answered: { "causes!": ["string"] },
  "gave-up": {},
  "timed-out": {},
};

const LINE = { "entry!": { "type!": "string", "atMs!": "number" } } as const;

/**
 * Returns whether the lines are the entries of a lab or of a drill, of which the first is its
 * start.
 */
export function isWellFormed(lines: readonly string[]): boolean {
  let shapes: Record<string, ObjectShape> | undefined;
  try {
    for (const line of lines) {
      const { entry } = decodeShape<{ entry: { type: string } }>(JSON.parse(line), LINE);
      if (!shapes && !entry.type.endsWith("started")) return false;

      shapes ??= entry.type === "started" ? LAB_ENTRIES : DRILL_ENTRIES;
      const shape = Object.hasOwn(shapes, entry.type) && shapes[entry.type];
      if (!shape) return false;
      decodeShape(entry, shape);
    }
    return true;
  } catch (error) {
    if (error instanceof ShapeError || error instanceof SyntaxError) return false;
    throw error;
  }
}

/**
 * Reads the lines of a journal.
 * @throws Error if the journal is damaged
 */
export function readJournalLines(archive: Archive, path: string): string[] {
  const text = archive.read(path).trim();
  const lines = text === "" ? [] : text.split("\n");
  if (!isWellFormed(lines)) {
    throw new Error(`the journal ${path} is damaged; restore it from a backup, or delete it`);
  }
  return lines;
}
