// An attempt at a drill is a journal, from which its state and its score are derived. Neither needs
// the catalog, so a teacher can verify a result with another version of Flotilla.
import { assert } from "@flotilla/base";
import type { Stage } from "./format.ts";
import type { Draw } from "./generate.ts";

export interface Started extends Draw {
  type: "drill-started";
  run: string;
  student: string;
  causes: string[];
  /** The exam that the drill is part of. `number` starts at 1. */
  exam?: { seed: number; number: number; count: number };
}

export type DrillEvent =
  | Started
  /**
   * The learner has read a hint. In every event, `sinceMs` is when the command began. Changes to
   * the cluster during the command weren't made by the learner.
   * @param sinceMs here and below, when the command began. What happened to the cluster since then
   *   wasn't the learner's doing
   */
  | { type: "hinted"; sinceMs: number; cause: string }
  /**
   * The repair was graded. `failed` is the stage that rejected it, if any.
   * @param failed the stage at which grading has failed, if any
   */
  | { type: "checked"; sinceMs: number; failed?: Stage }
  | { type: "reset"; sinceMs: number }
  | { type: "answered"; causes: string[] }
  | { type: "gave-up" | "timed-out" };

export type DrillEntry = { atMs: number } & DrillEvent;

export type Outcome = "solved" | "misdiagnosed" | "gave-up" | "timed-out";

/**
 * The state of an attempt at a drill.
 *
 * broken ──(a check passes)──► repaired ──(the causes are named)──► finished
 *
 * Giving up and running out of time also finish an attempt.
 */
export type Progress =
  | { state: "broken" }
  | { state: "repaired" }
  | { state: "finished"; outcome: Outcome; wasRepaired: boolean; named: string[]; atMs: number };

export interface Attempt {
  started: Started & { atMs: number };
  progress: Progress;
  /** The cause of each hint that was read, in order. */
  hinted: string[];
  /** How many checks have found the symptoms gone, but rejected the repair. */
  rejections: number;
}

export const POINTS = { repair: 70, diagnosis: 30, hint: 10, rejection: 5 } as const;

/**
 * Rebuilds an attempt from its journal. Entries that aren't possible in the state that they find
 * are ignored.
 */
export function replayDrill([started, ...entries]: readonly DrillEntry[]): Attempt {
  assert(started?.type === "drill-started", "a drill's journal begins with its start");
  return entries.reduce(apply, {
    started,
    progress: { state: "broken" },
    hinted: [],
    rejections: 0,
  });
}

function apply(attempt: Attempt, entry: DrillEntry): Attempt {
  const { state } = attempt.progress;
  if (state === "finished") return attempt;

  const finish = (outcome: Outcome, named: string[]): Attempt => ({
    ...attempt,
    progress: {
      state: "finished",
      outcome,
      wasRepaired: state === "repaired",
      named,
      atMs: entry.atMs,
    },
  });

  switch (entry.type) {
    case "hinted":
      return { ...attempt, hinted: [...attempt.hinted, entry.cause] };
    case "checked":
      if (entry.failed === undefined) return { ...attempt, progress: { state: "repaired" } };
      return entry.failed === "symptoms"
        ? attempt
        : { ...attempt, rejections: attempt.rejections + 1 };
    case "answered": {
      if (state !== "repaired") return attempt;
      const { causes } = attempt.started;
      const named = [...new Set(entry.causes)];
      return finish(
        named.length === causes.length && named.every((name) => causes.includes(name))
          ? "solved"
          : "misdiagnosed",
        named,
      );
    }
    case "gave-up":
    case "timed-out":
      return finish(entry.type, []);
    case "drill-started":
    case "reset":
      return attempt;
  }
}

/**
 * Returns the score from 0 to 100, or the best that is still possible if the attempt isn't
 * finished. Each wrong cause cancels a right one, so naming all choices earns nothing.
 */
export function computePoints({ started, progress, hinted, rejections }: Attempt): number {
  const penalty = hinted.length * POINTS.hint + rejections * POINTS.rejection;
  if (progress.state !== "finished") return Math.max(0, POINTS.repair + POINTS.diagnosis - penalty);
  if (!progress.wasRepaired) return 0;
  const right = progress.named.filter((name) => started.causes.includes(name)).length;
  const wrong = progress.named.length - right;
  const diagnosis = Math.round(
    (POINTS.diagnosis * Math.max(0, right - wrong)) / started.causes.length,
  );
  return Math.max(0, POINTS.repair + diagnosis - penalty);
}

export const computeElapsed = ({ started, progress }: Attempt, nowMs: number): number =>
  (progress.state === "finished" ? progress.atMs : nowMs) - started.atMs;
