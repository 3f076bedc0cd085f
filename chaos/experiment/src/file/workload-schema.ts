import type { Job } from "@flotilla/api";
import { embedJsonSchema, port, text, textMap } from "@flotilla/api/custom/file-format.ts";
import { builtInType } from "@flotilla/api/custom/schema-parts.ts";
import {
  ETCD,
  HTTP,
  MYSQL,
  NATS,
  POSTGRES,
  RABBITMQ,
  REDIS,
} from "@flotilla/workload-clients/schema.ts";
import * as z from "zod";
import { duration, someTexts } from "./fields.ts";

/** A name that is short enough to be part of the names of pods and Jobs. */
const name = z.string().regex(/^[a-z0-9]([-a-z0-9]{0,28}[a-z0-9])?$/);

const envVar = z.strictObject({
  name: z
    .string()
    .regex(/^[A-Za-z_][A-Za-z0-9_]*$/)
    .describe("The variable's name."),
  value: z.string().optional().describe("Its value. Reports contain it."),
  valueFrom: z
    .strictObject({
      secretKeyRef: z
        .strictObject({
          name: text.describe("The Secret's name."),
          key: text.describe("The key."),
        })
        .describe("A key of a Secret in the workload's namespace."),
    })
    .optional()
    .describe("Takes the value from a Secret."),
});

export const WORKLOAD = z.strictObject({
  name: name.describe("A unique name of up to 30 characters, which reports show."),
  model: z
    .enum(["set", "register", "counter", "queue"])
    .default("set")
    .describe("The data type, which determines the operations and checkers."),
  cas: z.boolean().optional().describe("Adds compare-and-swap to the operations of a register."),
  allowDuplicates: z.boolean().optional().describe("Accepts duplicates in a set or a queue."),
  singlePrimary: z
    .boolean()
    .optional()
    .describe("Also checks that two primaries never acknowledge writes at the same time."),
  namespace: text
    .default("default")
    .describe("The application's namespace, in which hostnames and Secrets are looked up."),
  clients: z
    .int()
    .min(1)
    .max(20)
    .default(2)
    .describe("The number of concurrent clients. Each has its own pod."),
  perSecond: z
    .number()
    .min(0.1)
    .max(1000)
    .default(20)
    .describe("The number of operations per second, over all clients."),
  timeout: duration
    .default("2s")
    .describe("The time after which an operation counts as a failed request."),
  replicas: z
    .strictObject({
      labelSelector: text
        .optional()
        .describe(
          "Selects them in the workload's namespace, such as `app=db`. Required with `command`.",
        ),
      port: port
        .optional()
        .describe("Their port. Defaults to the one to which the client's Service forwards."),
      read: z
        .boolean()
        .default(true)
        .describe(
          "With `false`, the data is only read through the clients, as for shards or an external server.",
        ),
    })
    .optional()
    .describe(
      "The pods whose [copies of the data must converge](../guides/workloads.md#the-final-read). For a built-in client, they are found by default.",
    ),
  nodes: someTexts
    .optional()
    .describe(
      "The nodes on which the clients run, in turn. By default, the scheduler spreads them.",
    ),
  labels: textMap.optional().describe("Additional labels of the clients' pods."),
  env: z
    .array(envVar)
    .default([])
    .describe(
      "Environment variables. The fields of a built-in client can refer to them as `$(NAME)`.",
    ),
  command: someTexts
    .optional()
    .describe(
      "A client of your own, which speaks the [workload protocol](../guides/workloads.md#your-own-client).",
    ),
  image: text
    .optional()
    .describe(
      "The image in which `command` runs. It needs `sleep`. By default, the command has the node's programs.",
    ),
  files: someTexts
    .optional()
    .describe(
      "Files for the working directory of `command`, relative to the experiment file. Up to 1 MiB in total.",
    ),
  redis: REDIS.optional().describe("The built-in client for Redis and Valkey."),
  postgres: POSTGRES.optional().describe("The built-in client for PostgreSQL."),
  mysql: MYSQL.optional().describe(
    "The built-in client for MySQL and MariaDB. It has the model `set`.",
  ),
  rabbitmq: RABBITMQ.optional().describe(
    "The built-in client for RabbitMQ. It has the model `queue`.",
  ),
  etcd: ETCD.optional().describe(
    "The built-in client for an etcd that runs in pods. It has the models `set` and `register`.",
  ),
  nats: NATS.optional().describe("The built-in client for NATS JetStream. It has the model `set`."),
  http: HTTP.optional().describe("The built-in client for an HTTP API."),
});

/** A load that a program of the user generates. */
export const CONTAINER_LOAD = z.strictObject({
  ...WORKLOAD.pick({ namespace: true, nodes: true, env: true }).shape,
  image: text.describe("The image. It needs `sh` and `sleep`."),
  k6: text
    .optional()
    .describe(
      "A script that the image's k6 runs with the script's own options, and again whenever it ends. Each HTTP request and each failed check counts.",
    ),
  command: someTexts
    .optional()
    .describe(
      "A command that is run again and again. Each run counts as a request, which has failed unless it exits with 0.",
    ),
  files: someTexts
    .optional()
    .describe(
      "Other files for the working directory, relative to this file. Up to 1 MiB in total.",
    ),
});

export const CHECK = z.strictObject({
  name: name.describe("A unique name of up to 30 characters, which reports show."),
  timeout: duration.default("2m").describe("The time that it may take."),
  command: someTexts
    .optional()
    .describe(
      "A command that runs where the experiment does, with `KUBECONFIG` set. It must exit with 0.",
    ),
  job: z
    .strictObject({
      namespace: text.default("default").describe("The Job's namespace."),
      spec: embedJsonSchema<NonNullable<Job["spec"]>>(builtInType("batch/v1.JobSpec")).describe(
        "The Job's spec. `backoffLimit` defaults to 0, and `restartPolicy` to `Never`.",
      ),
    })
    .optional()
    .describe("A Job that must complete."),
});
