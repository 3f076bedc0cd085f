// The format of lab.yaml. docs/reference/lab-file.md derives from it.
import { text } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";

/** The images that can be built locally. */
export const IMAGES = ["web", "shop", "dockercoins", "etcd"] as const;

const name = z.string().regex(/^[a-zA-Z]+$/);

/** A statement in a text, with its test. */
export const claim = z.strictObject({
  says: text.describe("The statement, quoted from the English text."),
  run: text.describe("A script that exits with 0 if it is true. It is retried for a while."),
});

const question = z.strictObject({
  name: name.describe("The name by which the texts and `answer` refer to the question."),
  is: text.describe(
    "The correct answer, as an expression over `my`, `recorded` and `at`. If it is a list, each item is correct.",
  ),
  within: z.number().default(0).describe("How far a numeric answer may be off."),
  unit: z
    .enum(["seconds", "megabytes", "percent"])
    .optional()
    .describe(
      "The unit of `is` and `within`. An answer in a related unit, such as `500 ms`, is converted. Without a unit, numbers are counts.",
    ),
});

const probe = z.strictObject({
  name: name.describe("Expressions read the results as `probe.NAME`."),
  everyMs: z.int().min(5).default(50).describe("The time between two requests, in milliseconds."),
  write: z.literal(true).optional().describe("Updates an API object, which forces an etcd write."),
  http: z
    .strictObject({
      service: text.describe("The Service's name."),
      path: text.default("/").describe("The URL path."),
    })
    .optional()
    .describe("Sends an HTTP GET to a NodePort Service in the lab's namespace."),
});

const picture = z.enum(["pods", "workloads", "nodes", "raft"]);

const step = z.strictObject({
  name: name.describe("A unique name."),
  shows: picture
    .optional()
    .describe("What the dashboard shows in this step, instead of the lab's."),
  probes: z.array(probe).default([]).describe("Requests that are sent as long as the step lasts."),
  record: z
    .array(
      z.strictObject({
        name: name.describe("Expressions read the fact as `recorded.NAME`."),
        value: text.describe("The expression whose result is recorded."),
        when: text.optional().describe("An expression that must be true first."),
        compare: z
          .union([z.string().regex(/^exact$/), z.number()], 'must be "exact" or a number')
          .optional()
          .describe(
            "Makes `lab test` compare the fact with [upstream's](../guides/labs.md#comparing-a-lab-with-upstream): `exact`, or for a duration, by how many seconds it may differ.",
          ),
      }),
    )
    .default([])
    .describe("Facts of the run. Each is recorded once, in this order."),
  predict: z
    .array(question)
    .default([])
    .describe("Predictions. Any answer is accepted, and is compared with the outcome later."),
  ask: z
    .array(question)
    .default([])
    .describe("Questions whose answer is in the cluster. Only the correct one is accepted."),
  command: text
    .optional()
    .describe(
      "A shell script that runs repeatedly. Expressions read its latest output as `output`.",
    ),
  done: text.optional().describe("An expression that must be true in the end."),
  answers: z
    .record(z.string(), text)
    .default({})
    .describe(
      "For each question in `ask`, a shell script that prints the answer. `lab test` runs it after the commands in the step's text. `$printed` has their output, and `$printedBefore` that of the earlier steps, as in `blanks`, `waitBefore` and `claims`.",
    ),
  blanks: z
    .record(text, text)
    .default({})
    .describe(
      "For each word that the learner must replace in those commands, such as `NAME`, a shell script that prints its replacement.",
    ),
  mayFail: z
    .array(text)
    .default([])
    .describe("Parts of those commands that may fail or hang. All others must succeed."),
  waitBefore: z
    .record(text, text)
    .default({})
    .describe(
      "For a part of such a command, a shell script that exits with 0 once the text tells the learner to go on with it.",
    ),
  solution: text
    .optional()
    .describe(
      "A shell script that `lab test` runs instead of the commands in the step's text. It may have the text's placeholders, and `answer NAME=VALUE` answers a question.",
    ),
  claims: z
    .array(claim)
    .default([])
    .describe(
      "Tests of what the texts say. `lab test` runs them when the step is done, with the recorded facts as variables.",
    ),
});

const needs = z.strictObject({
  controlPlanes: z.int().min(0).default(1).describe("The number of control plane nodes."),
  workers: z.int().min(0).default(1).describe("The number of workers."),
  realNodes: z
    .boolean()
    .default(false)
    .describe("Whether the lab needs real nodes, which the playground doesn't have."),
  createsHosts: z
    .boolean()
    .default(false)
    .describe(
      "Whether learners work on hosts or a second cluster that `setUp` creates. The commands in the texts then don't name the lab's cluster.",
    ),
});

const topic = z.enum([
  "basics",
  "applications",
  "control-plane",
  "etcd",
  "api",
  "troubleshooting",
  "installation",
  "outages",
  "other",
]);
const value = z.union([z.string(), z.number()], "must be a string or a number");

export const LAB_SCHEMA = z.strictObject({
  apiVersion: z.literal("flotilla.dev/v1alpha1").describe("The version of the file format."),
  kind: z.literal("Lab").describe("The kind of this file."),
  metadata: z
    .strictObject({
      name: z
        .string()
        .regex(/^[a-z][-a-z]*$/)
        .describe("The lab's name. Its namespace is `lab-NAME`."),
    })
    .describe("Identifies the lab."),
  spec: z
    .strictObject({
      topic: topic
        .default("other")
        .describe(
          "The section of the catalog. The number in the directory's name decides the order.",
        ),
      level: z
        .enum(["beginner", "intermediate", "advanced"])
        .default("beginner")
        .describe("The difficulty."),
      minutes: z.int().min(1).describe("How long a learner takes."),
      shows: picture
        .default("nodes")
        .describe(
          "What the dashboard shows: the containers and volumes of the lab's `pods`, its `workloads` with their Services, the `nodes` with their processes, or those with etcd's `raft` logs.",
        ),
      needs: needs.prefault({}).describe("The smallest cluster on which the lab runs."),
      images: z
        .array(z.enum(IMAGES))
        .default([])
        .describe("The [images](../guides/labs.md#writing-a-lab) that are built for the lab."),
      values: z
        .record(z.string(), z.array(value))
        .default({})
        .describe(
          "Lists from which each learner gets one value. Scripts and texts use them by these names.",
        ),
      observe: z
        .array(text)
        .default([])
        .describe(
          "Resources that expressions may read, such as `pods`. Namespaced objects are only read in the lab's namespace.",
        ),
      setUp: z.string().default("").describe("A shell script that prepares the namespace."),
      cleanUp: z
        .string()
        .default("")
        .describe("A shell script that reverts changes outside the namespace."),
      steps: z
        .array(step)
        .min(1)
        .describe("One for each `##` in the texts. A step begins when the previous one is done."),
    })
    .describe("What the lab needs, and its steps."),
});
