// What `flotilla drill -o json` prints, and the protocol between `flotilla drill follow` and a UI,
// in which each message is a line of JSON. All texts are Markdown in the learner's language.
import type { Action, DrillCommand } from "@flotilla/recording/drill-api.ts";
import type { Level, Stage } from "./format.ts";
import type { Outcome } from "./journal.ts";

export type { Action, DrillCommand };

/**
 * A learner's permission for a risky step. "force" starts a drill although it may disrupt the
 * user's own objects. "discard" restores a snapshot without first saving what it replaces.
 */
export type Consent = "force" | "discard";

export type DrillUpdate =
  | { drills: Drills }
  /** The results file that the learner submits. */
  | { results: { name: string; text: string } }
  /** Plain text about what a command does to the cluster, such as how to undo a restore. */
  | { notice: string }
  /**
   * A command has failed. `needs` is the consent with which it would go ahead.
   * @param needs the field with which the command would go ahead
   */
  | { problem: string; needs?: Consent };

/** A cluster's drills, and the one in progress. */
export interface Drills {
  student: string;
  topics: TopicRow[];
  drill?: DrillView;
  /** What the application's users have seen in the last seconds, while a drill is open. */
  health?: ApplicationHealth;
  working?: "preparing" | "checking" | "ending";
  /** Whether setup was interrupted, so that the drill must be reset or stopped. */
  isIncomplete?: true;
}

/**
 * The application's health as its users see it. It is "degraded" if some requests fail, and
 * "unknown" if no request could be sent.
 */
export type ApplicationHealth = "healthy" | "degraded" | "down" | "unknown";

export interface TopicRow {
  name: string;
  title: string;
  causes: number;
  /** How many of the causes fit this cluster. */
  available: number;
  /** How many of the causes the learner has repaired and named. */
  solved: number;
}

export type DrillView = {
  seed: number;
  level: Level;
  topic?: string;
  /** Whether there is something to build, and no cause to find and name. */
  isTask?: true;
  /** The command that starts this drill again. Absent during an exam. */
  command?: string;
  namespace: string;
  /** The ticket's text, with one paragraph for each symptom. */
  ticket: string[];
  /** How the application works, and what a repair must respect. */
  application: string;
  startedMs: number;
  elapsedMs: number;
  /** The final score, or the best that is still possible. */
  points: number;
  hints: string[];
  hasMoreHints: boolean;
  lastCheck?: CheckRow[];
  exam?: ExamView;
} & (
  | { state: "broken" }
  | { state: "repaired"; choices: string[] }
  | { state: "finished"; outcome: Outcome; debrief: Debrief }
);

export interface CheckRow {
  stage: Stage;
  text: string;
  passed: boolean;
}

export interface ExamView {
  seed: number;
  /** The current drill, starting at 1. */
  number: number;
  count: number;
  remainingMs: number;
  /** The score of each finished drill. */
  points: number[];
  /** The overall result, which is set when the exam is over. */
  result?: { percent: number; passed: boolean; domains: DomainRow[] };
}

/** The score in one domain of the CKA curriculum. */
export interface DomainRow {
  name: string;
  title: string;
  percent: number;
  /** The numbers of the labs to take, if the score is below the passing one. Otherwise empty. */
  labs: number[];
}

export interface Debrief {
  /**
   * The drill's causes, in the order in which to repair them. `break` and `solution` are shell
   * scripts. A task's `break` is empty.
   */
  causes: {
    name: string;
    title: string;
    explanation: string;
    break: string;
    solution: string;
    named: boolean;
    source: { title: string; url?: string };
  }[];
  /** The titles of the causes that the learner has named in error. */
  wrongChoices: string[];
  /** What the learner did, in order. */
  actions: Action[];
}
