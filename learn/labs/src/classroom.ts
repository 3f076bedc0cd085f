// What `flotilla lab follow` and a program that shows labs, such as the live page, say to each other. Each message is a line of JSON.
import type { Needs } from "./lab.ts";
import type { LabView } from "./view.ts";

/** The labs of a cluster, and the one that is going on. */
export interface Classroom {
  /** The learner's name, which decides the values in the labs. */
  student: string;
  /** All labs. Empty if this cluster can't have any. */
  labs: LabRow[];
  lab?: LabView;
  /** What is being done to the cluster just now: a lab is prepared or ended, here or by a command. */
  working?: "preparing" | "ending";
  /** Whether the preparation of the lab was interrupted, so that it has to begin anew. */
  isIncomplete?: true;
  /** Whether other programs take the machine's processors just now, so that measured times say little about the cluster. */
  isBusy?: true;
}

export interface LabRow {
  number: string;
  name: string;
  title: string;
  minutes: number;
  /** The cluster that it needs. */
  needs: Needs;
  /** How many of its steps the learner has done. */
  done: number;
  steps: number;
}

/** What `lab follow` prints: the state whenever it changes, and the result of each request to start, reset or stop a lab. */
export type ClassroomNews =
  | { classroom: Classroom }
  | { done: "start" | "reset" | "stop"; command: string }
  /** A file that the learner hands in. */
  | { results: { name: string; text: string } }
  | { problem: string };

/** What `lab follow` reads. */
export type Wish =
  | { wish: "start"; lab: string }
  /** Begins the same lab anew. */
  | { wish: "reset" }
  | { wish: "stop" }
  | { wish: "answer"; question: string; value: string }
  | { wish: "hint" }
  | { wish: "results" }
  | { wish: "student"; name: string };
