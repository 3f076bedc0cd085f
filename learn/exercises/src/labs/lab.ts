// A lab as its file lab.yaml describes it. docs/guides/labs.md explains the fields to authors.
import type { Expression } from "./expression.ts";

export type Language = "en" | "es";

export type Topic =
  | "basics"
  | "applications"
  | "control-plane"
  | "etcd"
  | "api"
  | "troubleshooting"
  | "installation"
  | "other";
export type Level = "beginner" | "intermediate" | "advanced";
export type Unit = "seconds" | "megabytes" | "percent";

export interface Needs {
  controlPlanes: number;
  workers: number;
  /** Whether the lab needs real nodes rather than the playground's simulated ones. */
  realNodes: boolean;
  /**
   * Whether the learner works on hosts that the lab creates (`flotilla hosts`). Commands in its
   * texts then don't target the lab's cluster.
   */
  createsHosts: boolean;
}

/** @typeParam E text in the file, and a compiled Expression after reading it */
export interface LabSpec<E = string> {
  /** The section of the catalog. */
  topic: Topic;
  level: Level;
  /** How long a learner takes. */
  minutes: number;
  /** The minimum cluster. */
  needs: Needs;
  /** Images that are built locally for the lab. */
  images: ("web" | "shop" | "dockercoins" | "etcd")[];
  /** Each learner gets one value of each list. Scripts and texts use them by these names. */
  values: Record<string, (string | number)[]>;
  /**
   * Resources that expressions may read, such as "pods". Objects with a namespace are only read in
   * that of the lab.
   */
  observe: string[];
  /** A shell script that prepares the namespace. */
  setUp: string;
  /** A shell script that reverts changes outside the namespace. */
  cleanUp: string;
  steps: Step<E>[];
}

export interface Lab {
  name: string;
  spec: LabSpec<Expression>;
}

/**
 * One thing to do. A step begins when the one before it is done. It is done when its questions are
 * answered, everything is recorded, and `done` is true.
 */
export interface Step<E = Expression> {
  name: string;
  /** Requests that are made as long as the step lasts. */
  probes: Probe[];
  /** Facts to record, in this order, each as soon as it is available and `when` is true. */
  record: { name: string; value: E; when?: E }[];
  /** Predictions. Any answer is accepted, and compared with the outcome later. */
  predict: Question<E>[];
  /** Questions whose answer the learner finds in the cluster. Only the right one is accepted. */
  ask: Question<E>[];
  /** A shell script that runs periodically. Expressions read its latest output as `output`. */
  command?: string;
  done?: E;
  /**
   * A shell script that does what the learner should do. In it, `answer NAME=VALUE` answers a
   * question.
   */
  solution: string;
}

export interface Question<E = Expression> {
  name: string;
  /** The correct answer. It depends only on recorded facts, so that it can be verified later. */
  is: E;
  /** Tolerance for numeric answers. */
  within: number;
  /**
   * The unit of `is` and `within`. An answer in a related unit, such as "500 ms", is converted.
   * Without a unit, numbers are counts.
   */
  unit?: Unit;
}

export interface Probe {
  name: string;
  /** Milliseconds between two requests. */
  everyMs: number;
  /** Updates an API object, which forces an etcd write. */
  write?: true;
  /** Sends an HTTP GET to a NodePort Service in the lab's namespace. */
  http?: { service: string; path: string };
}
