import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { WORKFLOW } from "../flow/schema.ts";
import { choice, duration, list, object, text, texts, withDescription } from "../kinds/schema.ts";
import { EXPLORE } from "./explore-schema.ts";
import { ROLE } from "./roles.ts";
import { CHECK, WORKLOAD } from "./workload-schema.ts";

const port: JsonSchema = { type: "integer", minimum: 1, maximum: 65535 };
const withDefault = (schema: JsonSchema, value: unknown): JsonSchema => ({
  ...schema,
  default: value,
});

const service = withDescription(
  "A Service to send the request to, instead of `url`.",
  object(
    {
      namespace: withDescription("The Service's namespace.", withDefault(text, "default")),
      name: withDescription("The Service's name.", text),
      path: withDescription("The URL path.", withDefault(text, "/")),
    },
    ["name"],
  ),
);
const http = {
  url: withDescription("The URL to request. Set either this or `service`.", text),
  service,
  status: withDescription("The expected status code.", { type: "integer", default: 200 }),
};
/** As in `kubectl get deployments.v1.apps`. */
const resource: JsonSchema = {
  type: "string",
  pattern: "^[a-z0-9]+\\.v[0-9][a-z0-9]*(\\.[-a-z0-9.]+)?$",
};

const prometheusServer = {
  url: withDescription("The URL of the Prometheus server. Set either this or `service`.", text),
  service,
};

const probe = object(
  {
    name: withDescription("A unique name, which reports show.", text),
    interval: withDescription("The time between two attempts.", withDefault(duration, "500ms")),
    timeout: withDescription("The time after which an attempt fails.", withDefault(duration, "2s")),
    when: withDescription(
      "When the probe must succeed: before the faults, after them, or also while they last (`continuous`).",
      withDefault({ ...list(choice("before", "after", "continuous")), minItems: 1 }, [
        "before",
        "after",
      ]),
    ),
    http: withDescription(
      "Succeeds if an HTTP request returns the expected status code.",
      object(http),
    ),
    tcp: withDescription(
      "Succeeds if a port accepts connections.",
      object(
        {
          host: withDescription("The hostname or IP address.", text),
          port: withDescription("The TCP port.", port),
        },
        ["host", "port"],
      ),
    ),
    command: withDescription("A command and its arguments. Succeeds if it exits with 0.", {
      ...texts,
      minItems: 1,
    }),
    ready: withDescription(
      "Succeeds if nodes, pods or workloads are ready.",
      object(
        {
          kind: withDescription(
            "The kind of the objects.",
            choice("Node", "Pod", "Deployment", "StatefulSet", "DaemonSet"),
          ),
          namespace: withDescription(
            "Their namespace. Ignored for nodes.",
            withDefault(text, "default"),
          ),
          name: withDescription("Checks only the object with this name.", text),
          labelSelector: withDescription(
            "Checks only the objects that match this selector, such as `app=web`.",
            text,
          ),
        },
        ["kind"],
      ),
    ),
    dns: withDescription(
      "Succeeds if a name resolves.",
      object(
        {
          name: withDescription("The name to resolve.", text),
          type: withDescription("The record type.", withDefault(choice("A", "AAAA", "SRV"), "A")),
          server: withDescription("The DNS server to query. Defaults to the cluster DNS.", text),
        },
        ["name"],
      ),
    ),
    condition: withDescription(
      "Succeeds if objects have a condition, as with `kubectl wait`.",
      object(
        {
          resource: withDescription(
            "The resource with its version and group, such as `deployments.v1.apps`.",
            resource,
          ),
          namespace: withDescription("The namespace of the objects.", text),
          name: withDescription("Checks only the object with this name.", text),
          labelSelector: withDescription("Checks only the objects that match this selector.", text),
          type: withDescription("The condition's type, such as `Available`.", text),
          status: withDescription(
            "The expected status of the condition.",
            withDefault(text, "True"),
          ),
        },
        ["resource", "type"],
      ),
    ),
    prometheus: withDescription(
      "Succeeds if every value that a Prometheus query returns satisfies a comparison.",
      object(
        {
          ...prometheusServer,
          query: withDescription("The PromQL query.", text),
          criteria: withDescription(
            "The comparison operator.",
            withDefault(choice("==", "!=", "<", "<=", ">", ">="), "=="),
          ),
          value: withDescription("The right-hand side of the comparison.", { type: "number" }),
        },
        ["query", "value"],
      ),
    ),
  },
  ["name"],
);

const load = object(
  {
    name: withDescription("A unique name, which reports show.", text),
    perSecond: withDescription("The number of requests per second.", {
      type: "number",
      minimum: 0.1,
      maximum: 1000,
      default: 20,
    }),
    clients: withDescription(
      "For `api` and `etcd`, the number of clients, each of which waits for its response. Defaults to 2. For `http`, the number of idle connections that are kept alive. Defaults to 10.",
      { type: "integer", minimum: 1, maximum: 100 },
    ),
    timeout: withDescription("The time after which a request fails.", withDefault(duration, "2s")),
    api: withDescription(
      "Sends requests to the Kubernetes API.",
      object(
        {
          verb: withDescription(
            "Whether to read or write. Writers increment counters in ConfigMaps to detect lost writes.",
            choice("read", "write"),
          ),
          resourceVersion: withDescription(
            "Makes reads accept stale data from the watch cache, and measures its age.",
            choice("0"),
          ),
        },
        ["verb"],
      ),
    ),
    http: withDescription(
      "Sends [HTTP requests](../guides/chaos.md#http-load) on schedule, whether or not earlier ones have finished.",
      object({
        ...http,
        connections: withDescription(
          "Whether requests open a new connection or reuse one. With `both`, they alternate, and are reported separately.",
          withDefault(choice("both", "new", "keep-alive"), "both"),
        ),
      }),
    ),
    etcd: withDescription(
      "Reads, writes and compare-and-swaps keys directly in etcd, and records the history for the consistency checks.",
      object({
        reads: withDescription(
          "The consistency level of reads. Serializable reads may return stale data.",
          withDefault(choice("linearizable", "serializable"), "linearizable"),
        ),
      }),
    ),
  },
  ["name"],
);

const preparation = object(
  {
    name: withDescription("A name, which reports show.", text),
    command: withDescription(
      "A command that runs where the experiment does, with `KUBECONFIG` set.",
      { ...texts, minItems: 1 },
    ),
    timeout: withDescription("The time that it may take.", withDefault(duration, "2m")),
  },
  ["name", "command"],
);

const alert = object(
  {
    name: withDescription("The name of the alerting rule.", { type: "string", minLength: 1 }),
    within: withDescription(
      "The time from the first fault until the alert fires. It includes the rule's `for`.",
      duration,
    ),
    labels: withDescription("Labels that the firing alert must have.", {
      type: "object",
      additionalProperties: text,
    }),
    prometheus: withDescription(
      "The Prometheus server that evaluates the rule.",
      object(prometheusServer),
    ),
  },
  ["name", "within", "prometheus"],
);

const latencyLimit = (percentile: number): JsonSchema =>
  withDescription(
    `The time within which ${percentile}% of the requests end. It applies to each HTTP load and kind of connection.`,
    duration,
  );

const expectations = object({
  detection: withDescription("The time until a failed node is NotReady.", duration),
  election: withDescription("The time until a new leader is elected.", duration),
  endpoints: withDescription(
    "The time until no EndpointSlice lists a lost pod as ready. kube-proxy may apply that later.",
    duration,
  ),
  firstWrite: withDescription(
    "The time until API writes succeed again after the outage.",
    duration,
  ),
  firstGoodRequest: withDescription(
    "The time until HTTP requests succeed again and keep succeeding.",
    duration,
  ),
  rescheduling: withDescription(
    "The time until every deleted or lost pod has a ready replacement.",
    duration,
  ),
  recovery: withDescription(
    "The time until probes and loads work as they did before the faults. It is also how long the experiment waits after its last fault.",
    withDefault(duration, "2m"),
  ),
  longestGap: withDescription(
    "The longest period in which a load had no successful request.",
    duration,
  ),
  staleness: withDescription(
    'The maximum age of the data that a read with `resourceVersion: "0"` returned.',
    duration,
  ),
  downtime: withDescription(
    "The longest period in which a workload's clients tried to write and no write was acknowledged (RTO).",
    duration,
  ),
  dataLoss: withDescription(
    "Tolerates lost writes of a workload if they were all acknowledged within less than this time (RPO).",
    duration,
  ),
  failedRequests: withDescription("The number of failed requests, over all loads and workloads.", {
    type: "integer",
    minimum: 0,
  }),
  errorRate: withDescription(
    "The share of failed requests, such as `0.5%`. It applies to each HTTP load and kind of connection.",
    {
      type: "string",
      pattern: "^\\d{1,2}(\\.\\d+)?%$",
    },
  ),
  latencyP50: latencyLimit(50),
  latencyP90: latencyLimit(90),
  latencyP95: latencyLimit(95),
  latencyP99: latencyLimit(99),
  notReadyNodes: withDescription(
    "The number of nodes that become NotReady although no fault takes them down.",
    {
      type: "integer",
      minimum: 0,
    },
  ),
  evictionRate: withDescription(
    "How many failed nodes per second get a `NoExecute` taint, from the first taint until the fault is healed.",
    object(
      {
        min: withDescription("The lowest rate.", { type: "number", minimum: 0, default: 0 }),
        max: withDescription("The highest rate.", { type: "number", minimum: 0 }),
      },
      ["max"],
    ),
  ),
  linearizable: withDescription("Requires a linearizable etcd history. Needs a load with `etcd`.", {
    type: "boolean",
    enum: [true],
  }),
  watches: withDescription(
    "Requires that watches deliver every change once and in order. Needs a load that writes to etcd or the API.",
    choice("complete"),
  ),
  alerts: withDescription(
    "[Prometheus alerts](../guides/monitoring.md#test-your-alerts) that the faults must cause to fire.",
    {
      ...list(alert),
      maxItems: 20,
    },
  ),
});

export const EXPERIMENT_SCHEMA: JsonSchema = object(
  {
    apiVersion: withDescription("The version of the file format.", choice("flotilla.dev/v1alpha1")),
    kind: withDescription("The kind of this file.", choice("Experiment")),
    metadata: withDescription(
      "Identifies the experiment.",
      object(
        {
          name: withDescription("The experiment's name, a DNS label. Reports are named after it.", {
            type: "string",
            pattern: "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$",
          }),
        },
        ["name"],
      ),
    ),
    spec: withDescription(
      "The faults to inject, and how to evaluate the result.",
      object({
        description: withDescription("A summary, which the output and the reports show.", text),
        steadyState: withDescription(
          "Probes that define a healthy system. Each sets exactly one of `http`, `tcp`, `command`, `ready`, `dns`, `condition` and `prometheus`.",
          withDefault(list(probe), [{ name: "nodes", ready: { kind: "Node" } }]),
        ),
        load: withDescription(
          "Requests that are sent at a fixed rate throughout the run. Each load sets exactly one of `api`, `http` and `etcd`. Without `workloads`, it defaults to 20 writes to the API per second.",
          list(load),
        ),
        workloads: withDescription(
          "Clients in the cluster whose history is [checked for lost writes](../guides/workloads.md) and other anomalies. Each sets exactly one of `command`, `redis`, `postgres`, `etcd`, `nats` and `http`.",
          withDefault({ ...list(WORKLOAD), maxItems: 10 }, []),
        ),
        beforeFaults: withDescription(
          "Commands that run one after another in the steady state, right before the first fault, for example to start a rollout. If one fails, the run is aborted.",
          { ...list(preparation), maxItems: 20 },
        ),
        checks: withDescription(
          "Commands or Jobs that run once, after recovery. Each sets exactly one of `command` and `job`.",
          withDefault(list(CHECK), []),
        ),
        roles: withDescription(
          "Roles that move between pods, such as a database's primary. Faults can target them, and reports show who held them. Each sets exactly one of `command`, `lease` and `service`.",
          withDefault({ ...list(ROLE), maxItems: 20 }, []),
        ),
        faults: withDescription(
          "The faults to inject, as the spec of a Chaos Mesh Workflow. Required, except for `flotilla chaos explore`.",
          WORKFLOW,
        ),
        explore: withDescription(
          "The faults that [`flotilla chaos explore`](../guides/explore.md) may draw in place of `faults`.",
          withDefault(EXPLORE, {}),
        ),
        expect: withDescription(
          "Limits that every run must meet. Times count from the first fault, and requests from the moment the steady state is reached.",
          withDefault(expectations, {}),
        ),
        abortWhen: withDescription(
          "Aborts the experiment if probes keep failing.",
          object(
            {
              failingFor: withDescription("How long a probe must fail continuously.", duration),
              probes: withDescription("The names of the probes that count. Defaults to all.", {
                ...texts,
                minItems: 1,
              }),
            },
            ["failingFor"],
          ),
        ),
        restartBackOff: withDescription(
          "With `none`, kubelets restart crashed containers without exponential backoff during the experiment.",
          withDefault(choice("default", "none"), "default"),
        ),
        snapshot: withDescription(
          "The name of a [snapshot](../guides/snapshots.md) that is restored before each run. The state that it replaces is first saved as another snapshot.",
          { type: "string", minLength: 1 },
        ),
        runs: withDescription("The number of runs. Reports show the median.", {
          type: "integer",
          minimum: 1,
          maximum: 100,
          default: 1,
        }),
        seed: withDescription(
          "The seed for choosing targets. The same seed chooses the same targets.",
          { type: "integer", minimum: 0 },
        ),
      }),
    ),
  },
  ["apiVersion", "kind", "metadata", "spec"],
);
