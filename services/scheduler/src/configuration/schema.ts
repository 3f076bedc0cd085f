import { list, object } from "@flotilla/api/custom/schema-parts.ts";
import type { JsonSchema } from "@flotilla/api/custom/structural.ts";

const text = { type: "string" };
const flag = { type: "boolean" };
const integer = (minimum: number, maximum?: number, value?: number): JsonSchema => ({
  type: "integer",
  minimum,
  ...(maximum === undefined ? {} : { maximum }),
  ...(value === undefined ? {} : { default: value }),
});
const duration = { type: "string", pattern: "^([0-9]+(\\.[0-9]+)?(ms|s|m|h))+$" };

const pluginSet = object({
  enabled: list(object({ name: text, weight: integer(0) }, ["name"])),
  disabled: list(object({ name: text }, ["name"])),
});

/**
 * Extension points at which plugins can be enabled and disabled. The others always have upstream's
 * defaults.
 */
export const SWITCHED_POINTS = ["multiPoint", "filter", "postFilter", "score"] as const;
export const FIXED_POINTS = [
  "preEnqueue",
  "queueSort",
  "preFilter",
  "preScore",
  "reserve",
  "permit",
  "preBind",
  "bind",
  "postBind",
] as const;

const profile = object({
  schedulerName: { ...text, minLength: 1, default: "default-scheduler" },
  percentageOfNodesToScore: integer(0, 100),
  plugins: object(
    Object.fromEntries([...SWITCHED_POINTS, ...FIXED_POINTS].map((point) => [point, pluginSet])),
  ),
  pluginConfig: list(
    object({ name: text, args: { type: "object", "x-kubernetes-preserve-unknown-fields": true } }, [
      "name",
    ]),
  ),
});

const extender = object(
  {
    urlPrefix: { ...text, pattern: "^https?://[^/]+" },
    filterVerb: text,
    prioritizeVerb: text,
    preemptVerb: text,
    bindVerb: text,
    weight: integer(1, undefined, 1),
    enableHTTPS: flag,
    tlsConfig: object({
      insecure: flag,
      serverName: text,
      certFile: text,
      keyFile: text,
      caFile: text,
    }),
    httpTimeout: { ...duration, default: "5s" },
    nodeCacheCapable: flag,
    managedResources: list(object({ name: text, ignoredByScheduler: flag }, ["name"])),
    ignorable: flag,
  },
  ["urlPrefix"],
);

/**
 * The fields of KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1) that have an effect
 * here.
 */
export const CONFIGURATION_SCHEMA: JsonSchema = object(
  {
    apiVersion: { ...text, enum: ["kubescheduler.config.k8s.io/v1"] },
    kind: { ...text, enum: ["KubeSchedulerConfiguration"] },
    // The number of upstream's threads. It has no effect, since a single thread decides here.
    parallelism: integer(1),
    clientConnection: object({ kubeconfig: text, qps: { type: "number" }, burst: integer(0) }),
    leaderElection: object({
      leaderElect: flag,
      leaseDuration: duration,
      renewDeadline: duration,
      retryPeriod: duration,
      resourceLock: { ...text, enum: ["leases"] },
      resourceName: text,
      resourceNamespace: text,
    }),
    percentageOfNodesToScore: integer(0, 100),
    podInitialBackoffSeconds: integer(1, undefined, 1),
    podMaxBackoffSeconds: integer(1, undefined, 10),
    profiles: { ...list(profile), minItems: 1, default: [{}] },
    extenders: list(extender),
  },
  ["apiVersion", "kind"],
);
