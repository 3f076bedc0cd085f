// The protocol between `flotilla lab follow` and a UI such as the dashboard. Each message is a line
// of JSON.
import type { Needs } from "./lab.ts";
import type { LabView } from "./view.ts";

/** The name of a learner in the playground who hasn't entered one. */
export const ANONYMOUS_STUDENT = "student";

/** A cluster's labs, and the one in progress. */
export interface Classroom {
  /** The learner's name, which decides the values in the labs. */
  student: string;
  /** All labs, in the suggested order. Empty if this cluster can't have any. */
  labs: LabRow[];
  lab?: LabView;
  /** The setup or teardown of a lab that is in progress, in this or another process. */
  working?: "preparing" | "ending";
  /** Whether setup was interrupted, so that the lab must be restarted. */
  isIncomplete?: true;
}

export interface LabRow {
  number: string;
  name: string;
  title: string;
  /**
   * What the lab teaches, as a line of Markdown. Like the title, topic and level, it is in the
   * learner's language.
   */
  summary: string;
  topic: string;
  level: string;
  minutes: number;
  /** The smallest cluster on which the lab runs. */
  needs: Needs;
  /** The number of steps that the learner has completed. */
  done: number;
  steps: number;
}

/**
 * What `lab follow` prints: the state whenever it changes, and the result of each request to start,
 * reset or stop a lab.
 */
export type ClassroomUpdate =
  | { classroom: Classroom }
  | { done: "start" | "reset" | "stop"; command: string }
  /** The results file that the learner submits. */
  | { results: { name: string; text: string } }
  | { problem: string };

/** What `lab follow` reads. */
export type LabCommand =
  | { action: "start"; lab: string }
  /** Restarts the current lab. */
  | { action: "reset" }
  | { action: "stop" }
  | { action: "answer"; question: string; value: string }
  | { action: "hint" }
  | { action: "results" }
  | { action: "student"; name: string };
