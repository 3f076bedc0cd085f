// The formats of the files in `learn/drills/`. docs/guides/drills.md explains them to authors.
import { text } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";
import { IMAGES } from "../labs/index.ts";
import { LAYERS, LEVELS, STAGES } from "./format.ts";

const name = z.string().regex(/^[a-z][-a-z0-9]*$/);
const optionalScript = z.string().default("");
const localized = z.strictObject({ en: text, es: text });

const check = z.strictObject({
  /** A script that exits with 0 if the check passes. */
  run: text,
  ...localized.shape,
});

const scalar = z.union([z.string(), z.number()]);
const choice = z.union(
  [scalar, z.record(z.string(), scalar)],
  "each choice must be a string, a number, or a map of these",
);

export const FIXTURE = z.strictObject({
  /**
   * The seed picks one choice from each list. A scalar sets the variable with the list's name, and
   * a map sets several variables.
   */
  values: z.record(z.string(), z.array(choice).min(1)).default({}),
  /** A script that creates healthy objects. */
  setUp: optionalScript,
  /** An idempotent script that reverts all changes outside the application's namespace. */
  cleanUp: optionalScript,
});

const defineFile = <Fields extends z.ZodRawShape>(kind: string, fields: Fields) =>
  z.strictObject({
    apiVersion: z.literal("flotilla.dev/v1alpha1"),
    kind: z.literal(kind),
    metadata: z.strictObject({ name }),
    spec: FIXTURE.extend(fields),
  });

export const APPLICATION = defineFile("DrillApplication", {
  images: z.array(z.enum(IMAGES)).default([]),
  description: localized,
  checks: z.array(check).min(1),
  /** A script that deletes the pods, and returns when they are gone. */
  restart: text,
  /** What no repair may destroy. */
  safeguards: z.array(check).default([]),
});

export const SYMPTOM = defineFile("Symptom", {
  /** Fails while the symptom shows. */
  check,
  tickets: z.array(localized).min(1),
});

const needs = z.strictObject({
  controlPlanes: z.int().min(1).default(1),
  workers: z.int().min(1).default(1),
  /** False for the playground's simulated nodes. */
  realNodes: z.boolean().default(false),
  /** Whether each node has a disk of its own, which can fill up without filling the host's. */
  nodeDisks: z.boolean().default(false),
});

const causeText = z.strictObject({
  title: text,
  /** From vague to specific. */
  hints: z.array(text).min(2).max(3),
  explanation: text,
});

export const CAUSE = defineFile("Cause", {
  level: z.literal(LEVELS),
  layer: z.enum(LAYERS).default("workload"),
  needs: needs.prefault({}),
  /** The name of a symptom. */
  symptom: name,
  /** Causes with a word in common are never combined. "*" conflicts with everything. */
  touches: z.array(text).min(1),
  break: text,
  /**
   * A script that exits with 0 while the cause is in place. It selects hints. Grading doesn't use
   * it, since any repair counts.
   */
  detect: text,
  solution: text,
  /** How long the cluster may take to recover after the solution, or after a restart. */
  recoverySeconds: z.int().min(1).max(600).default(60),
  checks: z.array(check).default([]),
  /** A script that restarts the repaired component. */
  restart: optionalScript,
  safeguards: z.array(check).default([]),
  /** Crude fixes, which grading must reject. */
  shortcuts: z.array(z.strictObject({ name, run: text, fails: z.enum(STAGES) })).min(1),
  source: z.strictObject({
    title: text,
    url: z
      .string()
      .regex(/^https:\/\//)
      .optional(),
  }),
  en: causeText,
  es: causeText,
});
