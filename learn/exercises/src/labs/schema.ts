// The format of lab.yaml. docs/guides/labs.md explains the fields to authors.
import { text } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";

/** The images that can be built locally. */
export const IMAGES = ["web", "shop", "dockercoins", "etcd"] as const;

const name = z.string().regex(/^[a-zA-Z]+$/);

const question = z.strictObject({
  name,
  /** The correct answer. It depends only on recorded facts, so that it can be verified later. */
  is: text,
  /** Tolerance for numeric answers. */
  within: z.number().default(0),
  /**
   * The unit of `is` and `within`. An answer in a related unit, such as "500 ms", is converted.
   * Without a unit, numbers are counts.
   */
  unit: z.enum(["seconds", "megabytes", "percent"]).optional(),
});

const probe = z.strictObject({
  name,
  /** Milliseconds between two requests. */
  everyMs: z.int().min(5).default(50),
  /** Updates an API object, which forces an etcd write. */
  write: z.literal(true).optional(),
  /** Sends an HTTP GET to a NodePort Service in the lab's namespace. */
  http: z.strictObject({ service: text, path: text.default("/") }).optional(),
});

const step = z.strictObject({
  name,
  /** Requests that are made as long as the step lasts. */
  probes: z.array(probe).default([]),
  /** Facts to record, in this order, each as soon as it is available and `when` is true. */
  record: z.array(z.strictObject({ name, value: text, when: text.optional() })).default([]),
  /** Predictions. Any answer is accepted, and compared with the outcome later. */
  predict: z.array(question).default([]),
  /** Questions whose answer the learner finds in the cluster. Only the right one is accepted. */
  ask: z.array(question).default([]),
  /** A shell script that runs periodically. Expressions read its latest output as `output`. */
  command: text.optional(),
  done: text.optional(),
  /**
   * A shell script that does what the learner should do. In it, `answer NAME=VALUE` answers a
   * question.
   */
  solution: text,
});

const needs = z.strictObject({
  controlPlanes: z.int().min(0).default(1),
  workers: z.int().min(0).default(1),
  /** Whether the lab needs real nodes rather than the playground's simulated ones. */
  realNodes: z.boolean().default(false),
  /**
   * Whether the learner works on hosts that the lab creates (`flotilla hosts`). Commands in its
   * texts then don't target the lab's cluster.
   */
  createsHosts: z.boolean().default(false),
});

const topic = z.enum([
  "basics",
  "applications",
  "control-plane",
  "etcd",
  "api",
  "troubleshooting",
  "installation",
  "other",
]);
const value = z.union([z.string(), z.number()], "must be a string or a number");

export const LAB_SCHEMA = z.strictObject({
  apiVersion: z.literal("flotilla.dev/v1alpha1"),
  kind: z.literal("Lab"),
  metadata: z.strictObject({ name: z.string().regex(/^[a-z][-a-z]*$/) }),
  spec: z.strictObject({
    /** The section of the catalog. */
    topic: topic.default("other"),
    level: z.enum(["beginner", "intermediate", "advanced"]).default("beginner"),
    /** How long a learner takes. */
    minutes: z.int().min(1),
    /** The minimum cluster. */
    needs: needs.prefault({}),
    /** Images that are built locally for the lab. */
    images: z.array(z.enum(IMAGES)).default([]),
    /** Each learner gets one value of each list. Scripts and texts use them by these names. */
    values: z.record(z.string(), z.array(value)).default({}),
    /**
     * Resources that expressions may read, such as "pods". Objects with a namespace are only read
     * in that of the lab.
     */
    observe: z.array(text).default([]),
    /** A shell script that prepares the namespace. */
    setUp: z.string().default(""),
    /** A shell script that reverts changes outside the namespace. */
    cleanUp: z.string().default(""),
    steps: z.array(step).min(1),
  }),
});
