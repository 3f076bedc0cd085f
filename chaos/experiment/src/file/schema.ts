// The format of experiment files. types.ts and docs/reference/experiment-file.md derive from it.

import { embedJsonSchema, port, text } from "@flotilla/api/custom/file-format.ts";
import * as z from "zod";
import { EXPERIMENT_WORKFLOW } from "../flow/schema.ts";
import type { Workflow } from "../flow/types.ts";
import { EXPLORE } from "./explore-schema.ts";
import { duration, HTTP_REQUEST, SESSION, someTexts } from "./fields.ts";
import { ROLE } from "./roles.ts";
import { CHECK, CONTAINER_LOAD, WORKLOAD } from "./workload-schema.ts";

const DEFAULT_LOAD = { name: "writes", api: { verb: "write" } };
const DEFAULT_CLIENTS = 2;
/**
 * The default number of kept-alive connections. With fewer, none might lead to the pod that a fault
 * hits.
 */
const DEFAULT_HTTP_CONNECTIONS = 10;

const service = z
  .strictObject({
    namespace: text.default("default").describe("The Service's namespace."),
    name: text.describe("The Service's name."),
    port: port.optional().describe("The Service's port. Defaults to its first TCP port."),
    path: text.default("/").describe("The URL path."),
  })
  .optional()
  .describe("A Service to send the request to, instead of `url`.");
const http = {
  url: text.optional().describe("The URL to request. Set either this or `service`."),
  service,
  tls: z
    .boolean()
    .optional()
    .describe("Connects with TLS, and accepts any certificate. Only applies to `service`."),
  ...HTTP_REQUEST,
  ...SESSION,
  grpc: z
    .strictObject({
      message: z.base64().default("").describe("The serialized request message, in Base64."),
    })
    .optional()
    .describe(
      "Calls a unary gRPC method instead, whose name is the path: `/package.Service/Method`. It must return OK.",
    ),
  status: z.int().default(200).describe("The expected status code."),
};
/** A fully qualified resource, as in `kubectl get deployments.v1.apps`. */
const resource = z.string().regex(/^[a-z0-9]+\.v[0-9][a-z0-9]*(\.[-a-z0-9.]+)?$/);

const prometheusServer = {
  url: text.optional().describe("The URL of the Prometheus server. Set either this or `service`."),
  service,
};

const probe = z.strictObject({
  name: text.describe("A unique name, which reports show."),
  interval: duration.default("500ms").describe("The time between two attempts."),
  timeout: duration.default("2s").describe("The time after which an attempt fails."),
  when: z
    .array(z.enum(["before", "after", "continuous"]))
    .min(1)
    .default(["before", "after"])
    .describe(
      "When the probe must succeed: before the faults, after them, or also while they last (`continuous`).",
    ),
  http: z
    .strictObject(http)
    .optional()
    .describe("Succeeds if an HTTP request returns the expected status code."),
  tcp: z
    .strictObject({
      host: text.describe("The hostname or IP address."),
      port: port.describe("The TCP port."),
    })
    .optional()
    .describe("Succeeds if a port accepts connections."),
  command: someTexts
    .optional()
    .describe("A command and its arguments. Succeeds if it exits with 0."),
  ready: z
    .strictObject({
      kind: z
        .enum(["Node", "Pod", "Deployment", "StatefulSet", "DaemonSet"])
        .describe("The kind of the objects."),
      namespace: text.default("default").describe("Their namespace. Ignored for nodes."),
      name: text.optional().describe("Checks only the object with this name."),
      labelSelector: text
        .optional()
        .describe("Checks only the objects that match this selector, such as `app=web`."),
    })
    .optional()
    .describe("Succeeds if nodes, pods or workloads are ready."),
  dns: z
    .strictObject({
      name: text.describe("The name to resolve."),
      type: z.enum(["A", "AAAA", "SRV"]).default("A").describe("The record type."),
      server: text.optional().describe("The DNS server to query. Defaults to the cluster DNS."),
    })
    .optional()
    .describe("Succeeds if a name resolves."),
  condition: z
    .strictObject({
      resource: resource.describe(
        "The resource with its version and group, such as `deployments.v1.apps`.",
      ),
      namespace: text.optional().describe("The namespace of the objects."),
      name: text.optional().describe("Checks only the object with this name."),
      labelSelector: text.optional().describe("Checks only the objects that match this selector."),
      type: text.describe("The condition's type, such as `Available`."),
      status: text.default("True").describe("The expected status of the condition."),
    })
    .optional()
    .describe("Succeeds if objects have a condition, as with `kubectl wait`."),
  prometheus: z
    .strictObject({
      ...prometheusServer,
      query: text.describe("The PromQL query."),
      criteria: z
        .enum(["==", "!=", "<", "<=", ">", ">="])
        .default("==")
        .describe("The comparison operator."),
      value: z.number().describe("The right-hand side of the comparison."),
    })
    .optional()
    .describe("Succeeds if every value that a Prometheus query returns satisfies a comparison."),
});

const loadFields = z.strictObject({
  name: text.describe("A unique name, which reports show."),
  perSecond: z
    .number()
    .min(0.1)
    .max(1000)
    .default(20)
    .describe("The number of requests per second."),
  clients: z
    .int()
    .min(1)
    .max(100)
    .optional()
    .describe(
      "For `api` and `etcd`, the number of clients, each of which waits for its response. Defaults to 2. For `http`, the number of idle connections that are kept alive. Defaults to 10.",
    ),
  timeout: duration.default("2s").describe("The time after which a request fails."),
  api: z
    .strictObject({
      verb: z
        .enum(["read", "write"])
        .describe(
          "Whether to read or write. Writers increment counters in ConfigMaps to detect lost writes.",
        ),
      resourceVersion: z
        .literal("0")
        .optional()
        .describe("Makes reads accept stale data from the watch cache, and measures its age."),
    })
    .optional()
    .describe("Sends requests to the Kubernetes API."),
  http: z
    .strictObject({
      ...http,
      connections: z
        .enum(["both", "new", "keep-alive"])
        .default("both")
        .describe(
          "Whether requests open a new connection or reuse one. With `both`, they alternate, and are reported separately.",
        ),
    })
    .optional()
    .describe(
      "Sends [HTTP requests](../guides/chaos.md#http-load) on schedule, whether or not earlier ones have finished.",
    ),
  container: CONTAINER_LOAD.optional().describe(
    "Runs k6 or a command of yours in a pod. `perSecond` doesn't apply to k6.",
  ),
  etcd: z
    .strictObject({
      reads: z
        .enum(["linearizable", "serializable"])
        .default("linearizable")
        .describe("The consistency level of reads. Serializable reads may return stale data."),
    })
    .optional()
    .describe(
      "Reads, writes and compare-and-swaps keys directly in etcd, and records the history for the consistency checks.",
    ),
});

const load = loadFields
  .refine(({ container, clients }) => !container || clients === undefined, {
    path: ["clients"],
    message: "doesn't apply to container",
  })
  .transform((fields) => ({
    ...fields,
    clients: fields.clients ?? (fields.http ? DEFAULT_HTTP_CONNECTIONS : DEFAULT_CLIENTS),
  }));

const preparation = z.strictObject({
  name: text.describe("A name, which reports show."),
  command: someTexts.describe(
    "A command that runs where the experiment does, with `KUBECONFIG` set.",
  ),
  timeout: duration.default("2m").describe("The time that it may take."),
});

const alert = z.strictObject({
  name: text.describe("The name of the alerting rule."),
  within: duration.describe(
    "The time from the first fault until the alert fires. It includes the rule's `for`.",
  ),
  labels: z.record(z.string(), text).optional().describe("Labels that the firing alert must have."),
  prometheus: z
    .strictObject(prometheusServer)
    .describe("The Prometheus server that evaluates the rule."),
});

const latencyLimit = (percentile: number) =>
  duration.describe(
    `The time within which ${percentile}% of the requests end. It applies to each HTTP load and kind of connection.`,
  );

const expectations = z.strictObject({
  detection: duration.optional().describe("The time until a failed node is NotReady."),
  election: duration.optional().describe("The time until a new leader is elected."),
  endpoints: duration
    .optional()
    .describe(
      "The time until no EndpointSlice lists a lost pod as ready. kube-proxy may apply that later.",
    ),
  firstWrite: duration
    .optional()
    .describe("The time until API writes succeed again after the outage."),
  firstGoodRequest: duration
    .optional()
    .describe("The time until HTTP requests succeed again and keep succeeding."),
  rescheduling: duration
    .optional()
    .describe("The time until every deleted or lost pod has a ready replacement."),
  recovery: duration
    .default("2m")
    .describe("The time until probes and loads work as they did before the faults."),
  longestGap: duration
    .optional()
    .describe("The longest period in which a load had no successful request."),
  staleness: duration
    .optional()
    .describe('The maximum age of the data that a read with `resourceVersion: "0"` returned.'),
  downtime: duration
    .optional()
    .describe(
      "The longest period in which a workload's clients tried to write and no write was acknowledged (RTO).",
    ),
  dataLoss: duration
    .optional()
    .describe(
      "Tolerates lost writes of a workload if they were all acknowledged within less than this time (RPO).",
    ),
  failedRequests: z
    .int()
    .min(0)
    .optional()
    .describe("The number of failed requests, over all loads and workloads."),
  errorRate: z
    .string()
    .regex(/^\d{1,2}(\.\d+)?%$/)
    .optional()
    .describe(
      "The share of failed requests, such as `0.5%`. It applies to each HTTP load and kind of connection.",
    ),
  latencyP50: latencyLimit(50).optional(),
  latencyP90: latencyLimit(90).optional(),
  latencyP95: latencyLimit(95).optional(),
  latencyP99: latencyLimit(99).optional(),
  notReadyNodes: z
    .int()
    .min(0)
    .optional()
    .describe("The number of nodes that become NotReady although no fault takes them down."),
  evictionRate: z
    .strictObject({
      min: z.number().min(0).default(0).describe("The lowest rate."),
      max: z.number().min(0).describe("The highest rate."),
    })
    .optional()
    .describe(
      "How many failed nodes per second get a `NoExecute` taint, from the first taint until the fault is healed.",
    ),
  linearizable: z
    .literal(true)
    .optional()
    .describe("Requires a linearizable etcd history. Needs a load with `etcd`."),
  watches: z
    .literal("complete")
    .optional()
    .describe(
      "Requires that watches deliver every change once and in order. Needs a load that writes to etcd or the API.",
    ),
  alerts: z
    .array(alert)
    .max(20)
    .optional()
    .describe(
      "[Prometheus alerts](../guides/monitoring.md#test-your-alerts) that the faults must cause to fire.",
    ),
});

const specFields = z.strictObject({
  description: text.optional().describe("A summary, which the output and the reports show."),
  steadyState: z
    .array(probe)
    .prefault([{ name: "nodes", ready: { kind: "Node" } }])
    .describe(
      "Probes that define a healthy system. Each sets exactly one of `http`, `tcp`, `command`, `ready`, `dns`, `condition` and `prometheus`.",
    ),
  load: z
    .array(load)
    .optional()
    .describe(
      "Requests that are sent at a fixed rate throughout the run. Each load sets exactly one of `api`, `http`, `container` and `etcd`. Without `workloads`, it defaults to 20 writes to the API per second.",
    ),
  workloads: z
    .array(WORKLOAD)
    .max(10)
    .default([])
    .describe(
      "Clients in the cluster whose history is [checked for lost writes](../guides/workloads.md) and other anomalies. Each sets exactly one of `command`, `redis`, `postgres`, `mysql`, `etcd`, `nats`, `rabbitmq` and `http`.",
    ),
  beforeFaults: z
    .array(preparation)
    .max(20)
    .optional()
    .describe(
      "Commands that run one after another in the steady state, right before the first fault, for example to start a rollout. If one fails, the run is aborted.",
    ),
  checks: z
    .array(CHECK)
    .default([])
    .describe(
      "Commands or Jobs that run once, after recovery. Each sets exactly one of `command` and `job`.",
    ),
  roles: z
    .array(ROLE)
    .max(20)
    .default([])
    .describe(
      "Roles that move between pods, such as a database's primary. Faults can target them, and reports show who held them. Each sets exactly one of `command`, `lease`, `service` and `leaderOf`.",
    ),
  faults: embedJsonSchema<Workflow>(EXPERIMENT_WORKFLOW)
    .optional()
    .describe(
      "The faults to inject, as the spec of a Chaos Mesh Workflow. Required, except for `flotilla chaos explore`.",
    ),
  explore: EXPLORE.prefault({}).describe(
    "The faults that [`flotilla chaos explore`](../guides/explore.md) may draw in place of `faults`.",
  ),
  expect: expectations
    .prefault({})
    .describe(
      "Limits that every run must meet. Times count from the first fault, and requests from the moment the steady state is reached.",
    ),
  recoveryTimeout: duration
    .optional()
    .describe(
      "How long the experiment waits for the steady state after its last fault. Defaults to `expect.recovery`.",
    ),
  abortWhen: z
    .strictObject({
      failingFor: duration.describe("How long a probe must fail continuously."),
      probes: someTexts.optional().describe("The names of the probes that count. Defaults to all."),
    })
    .optional()
    .describe("Aborts the experiment if probes keep failing."),
  restartBackOff: z
    .enum(["default", "none"])
    .default("default")
    .describe(
      "With `none`, kubelets restart crashed containers without exponential backoff during the experiment.",
    ),
  proxyMode: z
    .literal("nftables")
    .optional()
    .describe(
      "Switches kube-proxy from userspace to this [proxy mode](../guides/services.md#proxy-modes) during the experiment, so that connections to Services fail as in production.",
    ),
  snapshot: text
    .optional()
    .describe(
      "The name of a [snapshot](../guides/snapshots.md) that is restored before each run. The state that it replaces is first saved as another snapshot.",
    ),
  runs: z.int().min(1).max(100).default(1).describe("The number of runs. Reports show the median."),
  seed: z
    .int()
    .min(0)
    .optional()
    .describe("The seed for choosing targets. The same seed chooses the same targets."),
});

const spec = specFields.transform((fields) => ({
  ...fields,
  load: fields.load ?? (fields.workloads.length > 0 ? [] : [load.parse(DEFAULT_LOAD)]),
}));

export const EXPERIMENT_SCHEMA = z.strictObject({
  apiVersion: z.literal("flotilla.dev/v1alpha1").describe("The version of the file format."),
  kind: z.literal("Experiment").describe("The kind of this file."),
  metadata: z
    .strictObject({
      name: z
        .string()
        .regex(/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/)
        .describe("The experiment's name, a DNS label. Reports are named after it."),
    })
    .describe("Identifies the experiment."),
  spec: spec.describe("The faults to inject, and how to evaluate the result."),
});
