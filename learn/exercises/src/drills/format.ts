// The files in `learn/drills/`, after reading them. schemas.ts declares their fields.

import type { Topic } from "@flotilla/recording/drill-api.ts";
import type * as z from "zod";
import type { Language } from "../labs/index.ts";
import type { APPLICATION, CAUSE, FIXTURE, SYMPTOM } from "./schemas.ts";

export { LEVELS, type Level } from "@flotilla/recording/drill-api.ts";

/**
 * What a cause changes, from top to bottom. Causes are injected in this order and repaired in
 * reverse, since a layer needs those below.
 */
export const LAYERS = ["workload", "cluster", "node", "control-plane"] as const;

/** The stages of grading, in order. */
export const STAGES = ["symptoms", "restart", "safeguards"] as const;
export type Stage = (typeof STAGES)[number];

/** The domains of the CKA curriculum that tasks cover. Causes cover the remaining one. */
export const TASK_DOMAINS = ["architecture", "networking", "workloads", "storage"] as const;
export type Domain = "troubleshooting" | (typeof TASK_DOMAINS)[number];

export type Localized<T = string> = Record<Language, T>;

/** Values that scripts read as shell variables, and texts as `{{name}}`. */
export type Variables = Readonly<Record<string, string | number>>;

type CauseSpec = z.output<typeof CAUSE>["spec"];

/** A test of the cluster's behavior. Its texts describe the good state. */
export type Check = Symptom["check"];

/** A cluster's size, or the smallest one that something needs. */
export type Needs = CauseSpec["needs"] & {
  /** Whether each node has a Docker engine of its own. */
  dockerInNodes?: boolean | undefined;
  /** Whether the cluster can have snapshots. A cause needs them if no script reverts it. */
  snapshots?: boolean;
};

/** What the application, symptoms and causes have in common. */
export type Fixture = z.output<typeof FIXTURE> & { name: string };

/** The healthy application that drills break. */
export type Application = Fixture & z.output<typeof APPLICATION>["spec"];

/**
 * What users notice. Several causes share a symptom, so that a ticket doesn't identify its cause.
 */
export type Symptom = Fixture & z.output<typeof SYMPTOM>["spec"];

/**
 * What a drill is about. A task is a cause in the topic "tasks" that breaks nothing, and whose
 * symptom is that it hasn't been done.
 */
export interface Cause extends Fixture, CauseSpec {
  topic: Topic;
  domain: Domain;
  needs: Needs;
}

export const isTask = ({ topic }: { topic?: string }): boolean => topic === "tasks";

export interface Catalog {
  application: Application;
  /** Shell functions for all scripts. */
  library: string;
  /** The texts of the files in `app/manifests`, by name. */
  manifests: Readonly<Record<string, string>>;
  symptoms: readonly Symptom[];
  /** The causes and tasks, sorted by the paths of their files. */
  causes: readonly Cause[];
}
