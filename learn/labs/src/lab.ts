// A lab as its file lab.yaml describes it. docs/guides/labs.md explains the fields to authors.
import type { Expression } from "./expression.ts";

export type Language = "en" | "es";

export interface Needs {
  controlPlanes: number;
  workers: number;
  /** Whether the machines must be real ones, and not those that a browser's tab pretends. */
  realMachines: boolean;
  /** Whether the learner works on hosts that the lab makes (`flotilla hosts`). Commands in its texts are then not for the lab's cluster. */
  ownHosts: boolean;
}

/** @typeParam E text in the file, and a compiled Expression after reading it */
export interface LabSpec<E = string> {
  /** How long a learner takes. */
  minutes: number;
  /** The cluster that the lab needs at least. */
  needs: Needs;
  /** Images that the lab has without the Internet. */
  images: ("web" | "dockercoins" | "store")[];
  /** Each learner gets one value of each list. Scripts and texts use them by these names. */
  values: Record<string, (string | number)[]>;
  /** Resources that expressions may read, such as "pods". Objects with a namespace are only read in that of the lab. */
  observe: string[];
  /** A shell script that prepares the namespace. */
  setUp: string;
  /** A shell script that takes back what is outside of the namespace. */
  cleanUp: string;
  steps: Step<E>[];
}

export interface Lab {
  name: string;
  spec: LabSpec<Expression>;
}

/**
 * One thing to do. A step begins when the one before it is done. It is done when its questions are answered, everything is
 * recorded, and `done` is true.
 */
export interface Step<E = Expression> {
  name: string;
  /** Requests that are made as long as the step lasts. */
  probes: Probe[];
  /** What is written down from the learner's own run, in this order, each as soon as it can be read and `when` is true. */
  record: { name: string; value: E; when?: E }[];
  /** Questions that are answered before the learner knows. Every answer is accepted, and compared later. */
  predict: Question<E>[];
  /** Questions whose answer the learner finds in the cluster. Only the right one is accepted. */
  ask: Question<E>[];
  /** A shell script that runs again and again. Expressions read what it has printed last as `output`. */
  command?: string;
  done?: E;
  /** A shell script that does what the learner should do. In it, `answer NAME=VALUE` answers a question. */
  solution: string;
}

export interface Question<E = Expression> {
  name: string;
  /** The true answer. It only depends on what was recorded, so that others can judge the answer again later. */
  is: E;
  /** By how much a number may differ. */
  within: number;
}

export interface Probe {
  name: string;
  /** Milliseconds between two requests. */
  every_ms: number;
  /** Changes an object in the API, which the store has to write. */
  write?: true;
  /** Asks a Service of type NodePort in the lab's namespace. */
  http?: { service: string; path: string };
}
