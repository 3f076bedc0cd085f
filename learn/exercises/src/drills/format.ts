// The files in `learn/drills/`, after reading them. docs/guides/drills.md explains the fields to authors.

import type { Level, Topic } from "@flotilla/recording/drill-api.ts";
import type { LabSpec, Language } from "../labs/index.ts";

export { LEVELS, type Level } from "@flotilla/recording/drill-api.ts";

/**
 * What a cause changes, from top to bottom. Causes are injected in this order and repaired in
 * reverse, since a layer needs those below.
 */
export const LAYERS = ["workload", "cluster", "node", "control-plane"] as const;
export type Layer = (typeof LAYERS)[number];

/** The stages of grading, in order. */
export const STAGES = ["symptoms", "restart", "safeguards"] as const;
export type Stage = (typeof STAGES)[number];

export type Localized<T = string> = Record<Language, T>;

/** Shell variables in scripts, and `{{name}}` in texts. */
export type Variables = Readonly<Record<string, string | number>>;

/**
 * The seed picks one choice from each list. A scalar sets the variable with the list's name, and a
 * map sets several variables.
 */
export type Values = Record<string, (string | number | Variables)[]>;

/** A test of the cluster's behavior. Its texts describe the good state. */
export interface Check extends Localized {
  /** A script that exits with 0 if the check passes. */
  run: string;
}

/** A cluster's size, or the smallest one that something needs. */
export interface Needs {
  controlPlanes: number;
  workers: number;
  /** False for the playground's simulated nodes. */
  realNodes: boolean;
  /** Whether each node has a disk of its own, which can fill up without filling the host's. */
  nodeDisks: boolean;
  /** Whether the cluster can have snapshots. A cause needs them if no script reverts it. */
  snapshots?: boolean;
}

/** What the application, symptoms and causes have in common. */
export interface Fixture {
  name: string;
  values: Values;
  /** A script that creates healthy objects. */
  setUp: string;
  /** An idempotent script that reverts all changes outside the application's namespace. */
  cleanUp: string;
}

/** The healthy application that drills break. */
export interface Application extends Fixture {
  images: LabSpec["images"];
  description: Localized;
  checks: Check[];
  /** A script that deletes the pods, and returns when they are gone. */
  restart: string;
  /** What no repair may destroy. */
  safeguards: Check[];
}

/**
 * What users notice. Several causes share a symptom, so that a ticket doesn't identify its cause.
 */
export interface Symptom extends Fixture {
  /** Fails while the symptom shows. */
  check: Check;
  tickets: Localized[];
}

/** A crude fix, which grading must reject. */
export interface Shortcut {
  name: string;
  run: string;
  fails: Stage;
}

export interface CauseText {
  title: string;
  /** From vague to specific. */
  hints: string[];
  explanation: string;
}

export interface Cause extends Fixture, Localized<CauseText> {
  topic: Topic;
  level: Level;
  layer: Layer;
  needs: Needs;
  /** The name of a symptom. */
  symptom: string;
  /** Causes with a word in common are never combined. "*" conflicts with everything. */
  touches: string[];
  break: string;
  /**
   * A script that exits with 0 while the cause is in place. It selects hints. Grading doesn't use
   * it, since any repair counts.
   */
  detect: string;
  solution: string;
  /** How long the cluster may take to recover after the solution, or after a restart. */
  recoverySeconds: number;
  checks: Check[];
  /** A script that restarts the repaired component. */
  restart: string;
  safeguards: Check[];
  shortcuts: Shortcut[];
  source: { title: string; url?: string };
}

export interface Catalog {
  application: Application;
  /** Shell functions for all scripts. */
  library: string;
  /** The texts of the files in `app/manifests`, by name. */
  manifests: Readonly<Record<string, string>>;
  symptoms: readonly Symptom[];
  /** Sorted by topic and name. */
  causes: readonly Cause[];
}
