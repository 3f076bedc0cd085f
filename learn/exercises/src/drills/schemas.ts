// The formats of the files in `learn/drills/`. docs/reference/drill-files.md derives from them.
import { text } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";
import { claim, IMAGES } from "../labs/index.ts";
import { LAYERS, LEVELS, STAGES, TASK_DOMAINS } from "./format.ts";

const name = z.string().regex(/^[a-z][-a-z0-9]*$/);
const optionalScript = z.string().default("");
const localized = z.strictObject({
  en: text.describe("The text in English."),
  es: text.describe("The text in Spanish."),
});

const check = z.strictObject({
  run: text.describe(
    "A script that exits with 0 if the check passes. The texts describe the good state, without giving the cause away.",
  ),
  ...localized.shape,
});

const scalar = z.union([z.string(), z.number()]);
const choice = z.union(
  [scalar, z.record(z.string(), scalar)],
  "each choice must be a string, a number, or a map of these",
);

export const FIXTURE = z.strictObject({
  values: z
    .record(z.string(), z.array(choice).min(1))
    .default({})
    .describe(
      "Lists from which the seed picks one item each. A string or number sets the variable with the list's name, and a map sets several variables.",
    ),
  setUp: optionalScript.describe("A script that creates healthy objects. A repair must keep them."),
  cleanUp: optionalScript.describe(
    "An idempotent script that reverts all changes outside the application's namespace, including those of solutions and shortcuts.",
  ),
});

const defineFile = <Fields extends z.ZodRawShape>(kind: string, fields: Fields) =>
  z.strictObject({
    apiVersion: z.literal("flotilla.dev/v1alpha1").describe("The version of the file format."),
    kind: z.literal(kind).describe("The kind of this file."),
    metadata: z
      .strictObject({ name: name.describe("A unique name.") })
      .describe("Identifies the file."),
    spec: FIXTURE.extend(fields).describe("The scripts and texts."),
  });

export const APPLICATION = defineFile("DrillApplication", {
  images: z
    .array(z.enum(IMAGES))
    .default([])
    .describe("The images that are built for the application."),
  description: localized.describe("Introduces the application in each ticket."),
  checks: z.array(check).min(1).describe("What must work after every repair."),
  restart: text.describe("A script that deletes the pods, and returns when they are gone."),
  safeguards: z.array(check).default([]).describe("What no repair may destroy."),
  probe: optionalScript.describe(
    "A script that uses the application as a customer, for the dashboard's headline. It exits with 0 if that works, with 1 if it doesn't, and with 2 if it can't tell.",
  ),
  hideAges: optionalScript.describe(
    "A script that runs after the causes in API objects are injected, so that the youngest object isn't the cause. `$touched` has the words in their `touches`.",
  ),
  hideFileTimes: optionalScript.describe(
    "A script that runs after the causes on nodes are injected, so that the newest file isn't the cause.",
  ),
  nodeSetUp: optionalScript.describe(
    "A script that runs after `setUp`, in drills with a cause on a node or in the control plane.",
  ),
  nodeSafeguards: z.array(check).default([]).describe("Additions to `safeguards` in those drills."),
  hideRequests: optionalScript.describe(
    "A script that runs on clusters with real nodes after all causes are injected, so that no log lists what they have changed.",
  ),
});

export const SYMPTOM = defineFile("Symptom", {
  check: check.describe("Fails while the symptom shows."),
  tickets: z
    .array(localized)
    .min(1)
    .describe("What users report. Each must be true for every cause with this symptom."),
});

const needs = z.strictObject({
  controlPlanes: z.int().min(1).default(1).describe("The number of control plane nodes."),
  workers: z.int().min(1).default(1).describe("The number of workers."),
  realNodes: z
    .boolean()
    .default(false)
    .describe("Whether the cause needs real nodes, which the playground doesn't have."),
  nodeDisks: z
    .boolean()
    .default(false)
    .describe(
      "Whether it needs [node disks](../guides/nodes.md#node-disks), which can fill up without filling the host's.",
    ),
  dockerInNodes: z
    .boolean()
    .optional()
    .describe(
      "Whether each node needs [a Docker engine of its own](../guides/docker.md#a-docker-engine-in-each-node), as under Docker Compose.",
    ),
});

const causeText = z.strictObject({
  title: text.describe("A statement that is false for every other cause."),
  hints: z.array(text).min(2).max(3).describe("Two or three hints, from vague to specific."),
  explanation: text.describe("The text of the debrief."),
});

const taskText = causeText.extend({
  title: text.describe("Names the task in the debrief."),
  task: text.describe("What the learner must build. It states everything that grading requires."),
});

/** The fields that causes and tasks have in common. */
const EXERCISE = {
  level: z.literal(LEVELS).describe("The difficulty."),
  layer: z
    .enum(LAYERS)
    .default("workload")
    .describe(
      "`workload` changes only the namespace, `cluster` other API objects, and `node` and `control-plane` a node's files and processes. Causes are injected in this order, and solved in reverse.",
    ),
  needs: needs.prefault({}).describe("The smallest cluster on which it runs."),
  solution: text.describe("A script that repairs the cause, or does the task."),
  otherSolutions: z
    .array(
      z.strictObject({
        name: name.describe("The name that `flotilla drill test` prints."),
        run: text.describe("A script that applies it."),
      }),
    )
    .default([])
    .describe("Different but correct answers, which grading must accept."),
  recoverySeconds: z
    .int()
    .min(1)
    .max(600)
    .default(60)
    .describe("How long the cluster may take to recover after the solution, or after a restart."),
  checks: z.array(check).default([]).describe("Additions to the application's checks."),
  restart: optionalScript.describe("A script that restarts what was repaired or built."),
  safeguards: z.array(check).default([]).describe("Additions to the application's safeguards."),
  shortcuts: z
    .array(
      z.strictObject({
        name: name.describe("The name that `flotilla drill test` prints."),
        run: text.describe("A script that applies the fix."),
        fails: z.enum(STAGES).describe("The stage of grading that rejects it."),
      }),
    )
    .min(1)
    .describe("Crude fixes, which grading must reject."),
  source: z
    .strictObject({
      title: text.describe("Its title."),
      url: z
        .string()
        .regex(/^https:\/\//)
        .optional()
        .describe("Its address."),
    })
    .describe("A postmortem, or an item of the exam's curriculum."),
};

export const CAUSE = defineFile("Cause", {
  ...EXERCISE,
  symptom: name.describe(
    "The name of a symptom. It should show within a few seconds, because the learner waits for it.",
  ),
  touches: z
    .array(text)
    .min(1)
    .describe(
      "Words for what the cause changes or depends on. Causes with a word in common are never combined, nor are two in the control plane. With `*`, a cause is always alone.",
    ),
  break: text.describe("A script that injects the cause. A repair may delete what it creates."),
  detect: text.describe(
    "A script that exits with 0 while the cause is in place. It selects hints and how long a check waits, and never decides a grade.",
  ),
  claims: z
    .array(claim)
    .min(1)
    .describe("Tests of what the texts say that a learner sees while the cause is in place."),
  en: causeText.describe("The texts in English."),
  es: causeText.describe("The texts in Spanish."),
});

export const TASK = defineFile("Task", {
  ...EXERCISE,
  domain: z.enum(TASK_DOMAINS).describe("The domain of the CKA curriculum that it belongs to."),
  check: check.describe("Fails until the task is done."),
  en: taskText.describe("The texts in English."),
  es: taskText.describe("The texts in Spanish."),
});
