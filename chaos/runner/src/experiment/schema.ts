import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import { WORKFLOW } from "../flow/schema.ts";
import { choice, duration, list, object, text, texts } from "../kinds/schema.ts";

const port: JsonSchema = { type: "integer", minimum: 1, maximum: 65535 };
const withDefault = (schema: JsonSchema, value: unknown): JsonSchema => ({ ...schema, default: value });

const service = object({ namespace: withDefault(text, "default"), name: text, path: withDefault(text, "/") }, ["name"]);
const http = object({ url: text, service, status: { type: "integer", default: 200 } });
/** As in `kubectl get deployments.v1.apps`. */
const resource: JsonSchema = { type: "string", pattern: "^[a-z0-9]+\\.v[0-9][a-z0-9]*(\\.[-a-z0-9.]+)?$" };

const probe = object(
  {
    name: text,
    interval: withDefault(duration, "500ms"),
    timeout: withDefault(duration, "2s"),
    when: withDefault({ ...list(choice("before", "after", "continuous")), minItems: 1 }, ["before", "after"]),
    http,
    tcp: object({ host: text, port }, ["host", "port"]),
    command: { ...texts, minItems: 1 },
    ready: object(
      {
        kind: choice("Node", "Pod", "Deployment", "StatefulSet", "DaemonSet"),
        namespace: withDefault(text, "default"),
        name: text,
        labelSelector: text,
      },
      ["kind"],
    ),
    dns: object({ name: text, type: withDefault(choice("A", "AAAA", "SRV"), "A"), server: text }, ["name"]),
    condition: object({ resource, namespace: text, name: text, labelSelector: text, type: text, status: withDefault(text, "True") }, [
      "resource",
      "type",
    ]),
    prometheus: object(
      { url: text, service, query: text, criteria: withDefault(choice("==", "!=", "<", "<=", ">", ">="), "=="), value: { type: "number" } },
      ["query", "value"],
    ),
  },
  ["name"],
);

const load = object(
  {
    name: text,
    perSecond: { type: "number", minimum: 0.1, maximum: 1000, default: 20 },
    clients: { type: "integer", minimum: 1, maximum: 100, default: 2 },
    timeout: withDefault(duration, "2s"),
    api: object({ verb: choice("read", "write"), resourceVersion: choice("0") }, ["verb"]),
    http,
    store: object({ reads: withDefault(choice("linearizable", "serializable"), "linearizable") }),
  },
  ["name"],
);

const expectations = object({
  detection: duration,
  election: duration,
  endpoints: duration,
  firstWrite: duration,
  firstGoodRequest: duration,
  rescheduling: duration,
  recovery: withDefault(duration, "2m"),
  longestGap: duration,
  oldestAnswer: duration,
  failedRequests: { type: "integer", minimum: 0 },
  linearizable: { type: "boolean", enum: [true] },
  watches: choice("complete"),
});

export const EXPERIMENT_SCHEMA: JsonSchema = object(
  {
    apiVersion: choice("flotilla.dev/v1alpha1"),
    kind: choice("Experiment"),
    metadata: object({ name: { type: "string", pattern: "^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$" } }, ["name"]),
    spec: object(
      {
        description: text,
        steadyState: withDefault(list(probe), [{ name: "nodes", ready: { kind: "Node" } }]),
        load: withDefault(list(load), [{ name: "writes", api: { verb: "write" } }]),
        faults: WORKFLOW,
        expect: withDefault(expectations, {}),
        abortWhen: object({ failingFor: duration, probes: { ...texts, minItems: 1 } }, ["failingFor"]),
        restartBackOff: withDefault(choice("default", "none"), "default"),
        runs: { type: "integer", minimum: 1, maximum: 100, default: 1 },
        seed: { type: "integer", minimum: 0 },
      },
      ["faults"],
    ),
  },
  ["apiVersion", "kind", "metadata", "spec"],
);
