import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import {
  builtInType,
  choice,
  duration,
  list,
  object,
  text,
  textMap,
  texts,
  withDescription,
} from "../kinds/schema.ts";

const withDefault = (schema: JsonSchema, value: unknown): JsonSchema => ({
  ...schema,
  default: value,
});
const flag: JsonSchema = { type: "boolean" };
const someTexts: JsonSchema = { ...texts, minItems: 1 };
const port = (value: number): JsonSchema => ({
  type: "integer",
  minimum: 1,
  maximum: 65535,
  default: value,
});
/** It is part of the names of pods and Jobs. */
const name: JsonSchema = { type: "string", pattern: "^[a-z0-9]([-a-z0-9]{0,28}[a-z0-9])?$" };

const tls = withDescription(
  "Connects with TLS. `{}` verifies the server with the system's CAs.",
  object({
    ca: withDescription("The CA's certificate, in PEM format.", text),
    cert: withDescription("A client certificate, in PEM format.", text),
    key: withDescription("The client's private key, in PEM format.", text),
    insecureSkipVerify: withDescription("Accepts any server certificate.", flag),
  }),
);
const password = withDescription("The password, usually as `$(VARIABLE)`.", text);

const redis = object(
  {
    host: withDescription("The hostname of Redis, or of the Sentinels if `sentinel` is set.", text),
    port: withDescription("The port of Redis. Sentinel reports it by itself.", port(6379)),
    username: withDescription("The ACL user.", text),
    password,
    sentinel: withDescription(
      "Asks Sentinel for the primary. Clients 0, 2, … stay connected to it until a request fails, and the others follow Sentinel's announcements.",
      object(
        {
          masterName: withDescription(
            "The name under which Sentinel monitors the primary.",
            withDefault(text, "mymaster"),
          ),
          port: withDescription("Sentinel's port.", port(26379)),
          password: withDescription("Sentinel's password.", text),
        },
        [],
      ),
    ),
    waitForReplicas: withDescription(
      "Counts a write as acknowledged only if `WAIT` confirms this many replicas.",
      {
        type: "integer",
        minimum: 1,
      },
    ),
    tls,
  },
  ["host"],
);

const postgres = object(
  {
    host: withDescription("The hostname of the primary's Service.", text),
    port: withDescription("The port.", port(5432)),
    database: withDescription(
      "The database, in which the user must be allowed to create tables.",
      withDefault(text, "postgres"),
    ),
    username: withDescription("The user.", withDefault(text, "postgres")),
    password,
    tls,
  },
  ["host"],
);

const etcd = object(
  {
    endpoints: withDescription(
      "The members, as `host:port`. Each client uses only one of them, in turn.",
      someTexts,
    ),
    reads: withDescription(
      "The consistency level of all but the final reads.",
      withDefault(choice("linearizable", "serializable"), "linearizable"),
    ),
    username: withDescription("The user, if authentication is enabled.", text),
    password,
    tls,
  },
  ["endpoints"],
);

const nats = object(
  {
    servers: withDescription("The servers, as `host:port`.", someTexts),
    replicas: withDescription("The number of replicas of the stream.", {
      type: "integer",
      minimum: 1,
      maximum: 5,
      default: 3,
    }),
    username: withDescription("The user.", text),
    password,
    token: withDescription("The authentication token.", text),
    tls,
  },
  ["servers"],
);

const request = (description: string): JsonSchema =>
  withDescription(
    description,
    object(
      {
        method: withDescription(
          "The HTTP method.",
          withDefault(choice("GET", "POST", "PUT", "PATCH", "DELETE"), "GET"),
        ),
        path: withDescription("The path and the query.", { type: "string", pattern: "^/" }),
        body: withDescription("The request body.", text),
        valueField: withDescription(
          "Where a JSON response has the result, such as `data.items`. By default, it is the whole body.",
          text,
        ),
        emptyStatus: withDescription(
          "A status code, such as 404, which means that there is no value.",
          { type: "integer" },
        ),
      },
      ["path"],
    ),
  );

const http = object(
  {
    url: withDescription("The server, such as `http://shop:8080`.", {
      type: "string",
      pattern: "^https?://",
    }),
    headers: withDescription("Headers for all requests.", textMap),
    write: request(
      "The request for `add`, `write`, `increment` or `enqueue`. It may use `$(KEY)` and `$(VALUE)`.",
    ),
    read: request("The request for `read` or `dequeue`. It may use `$(KEY)`."),
    cas: request(
      "The request for `cas`. It may also use `$(EXPECTED)`. The status 409 or 412 means that the value was another one.",
    ),
    tls,
  },
  ["url", "write", "read"],
);

const envVar = object(
  {
    name: withDescription("The variable's name.", {
      type: "string",
      pattern: "^[A-Za-z_][A-Za-z0-9_]*$",
    }),
    value: withDescription("Its value. Reports contain it.", { type: "string" }),
    valueFrom: withDescription(
      "Takes the value from a Secret.",
      object(
        {
          secretKeyRef: withDescription(
            "A key of a Secret in the workload's namespace.",
            object(
              {
                name: withDescription("The Secret's name.", text),
                key: withDescription("The key.", text),
              },
              ["name", "key"],
            ),
          ),
        },
        ["secretKeyRef"],
      ),
    ),
  },
  ["name"],
);

export const WORKLOAD: JsonSchema = object(
  {
    name: withDescription("A unique name of up to 30 characters, which reports show.", name),
    model: withDescription(
      "The data type, which determines the operations and checkers.",
      withDefault(choice("set", "register", "counter", "queue"), "set"),
    ),
    cas: withDescription("Adds compare-and-swap to the operations of a register.", flag),
    allowDuplicates: withDescription("Accepts duplicates in a set or a queue.", flag),
    singlePrimary: withDescription(
      "Also checks that two primaries never acknowledge writes at the same time.",
      flag,
    ),
    namespace: withDescription(
      "The application's namespace, in which hostnames and Secrets are looked up.",
      withDefault(text, "default"),
    ),
    clients: withDescription("The number of concurrent clients. Each has its own pod.", {
      type: "integer",
      minimum: 1,
      maximum: 20,
      default: 2,
    }),
    perSecond: withDescription("The number of operations per second, over all clients.", {
      type: "number",
      minimum: 0.1,
      maximum: 1000,
      default: 20,
    }),
    timeout: withDescription(
      "The time after which an operation counts as a failed request.",
      withDefault(duration, "2s"),
    ),
    replicas: withDescription(
      "The pods whose [copies of the data must converge](../guides/workloads.md#the-final-read). For a built-in client, they are found by default.",
      object({
        labelSelector: withDescription(
          "Selects them in the workload's namespace, such as `app=db`. Required with `command`.",
          text,
        ),
        port: withDescription(
          "Their port. Defaults to the one to which the client's Service forwards.",
          {
            type: "integer",
            minimum: 1,
            maximum: 65535,
          },
        ),
        read: withDescription(
          "With `false`, the data is only read through the clients, as for shards or an external server.",
          withDefault(flag, true),
        ),
      }),
    ),
    nodes: withDescription(
      "The nodes on which the clients run, in turn. By default, the scheduler spreads them.",
      someTexts,
    ),
    labels: withDescription("Additional labels of the clients' pods.", textMap),
    env: withDescription(
      "Environment variables. The fields of a built-in client can refer to them as `$(NAME)`.",
      withDefault(list(envVar), []),
    ),
    command: withDescription(
      "A client of your own, which speaks the [workload protocol](../guides/workloads.md#your-own-client).",
      someTexts,
    ),
    image: withDescription(
      "The image in which `command` runs. It needs `sleep`. By default, the command has the node's programs.",
      text,
    ),
    files: withDescription(
      "Files for the working directory of `command`, relative to the experiment file. Up to 1 MiB in total.",
      someTexts,
    ),
    redis: withDescription("The built-in client for Redis and Valkey.", redis),
    postgres: withDescription("The built-in client for PostgreSQL.", postgres),
    etcd: withDescription(
      "The built-in client for an etcd that runs in pods. It has the models `set` and `register`.",
      etcd,
    ),
    nats: withDescription("The built-in client for NATS JetStream. It has the model `set`.", nats),
    http: withDescription("The built-in client for an HTTP API.", http),
  },
  ["name"],
);

export const CHECK: JsonSchema = object(
  {
    name: withDescription("A unique name of up to 30 characters, which reports show.", name),
    timeout: withDescription("The time that it may take.", withDefault(duration, "2m")),
    command: withDescription(
      "A command that runs where the experiment does, with `KUBECONFIG` set. It must exit with 0.",
      someTexts,
    ),
    job: withDescription(
      "A Job that must complete.",
      object(
        {
          namespace: withDescription("The Job's namespace.", withDefault(text, "default")),
          spec: withDescription(
            "The Job's spec. `backoffLimit` defaults to 0, and `restartPolicy` to `Never`.",
            builtInType("batch/v1.JobSpec"),
          ),
        },
        ["spec"],
      ),
    ),
  },
  ["name"],
);
