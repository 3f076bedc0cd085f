import {
  conditions,
  flag,
  list,
  map,
  object,
  oneOf,
  rules,
  type Schema,
  text,
} from "../gateway-api/schema.ts";
import { conflictResolution, failover, placement } from "./policies.ts";

const string: Schema = { type: "string" };
const time: Schema = { type: "string", format: "date-time" };
const int32: Schema = { type: "integer", format: "int32" };
const resources: Schema = map(
  { anyOf: [{ type: "integer" }, { type: "string" }], "x-kubernetes-int-or-string": true },
  256,
);
/** An object of any kind, or its status. */
const anyObject: Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

export const cluster: Record<string, Schema> = {
  "spec!": object({
    id: string,
    "syncMode!": rules(string, [
      "self == 'Push'",
      "Pull needs agents in the clusters, which don't exist here: use Push",
    ]),
    apiEndpoint: string,
    secretRef: object({ "namespace!": string, "name!": string }),
    insecureSkipTLSVerification: flag,
    provider: string,
    region: string,
    zones: list(string, 64),
    taints: list(
      object({
        "key!": string,
        value: string,
        "effect!": oneOf(["NoSchedule", "NoExecute"]),
        timeAdded: time,
      }),
      64,
    ),
  }),
  status: object({
    kubernetesVersion: string,
    apiEnablements: list(
      object({
        "groupVersion!": string,
        resources: list(object({ "name!": string, "kind!": string }), 4096),
      }),
      4096,
    ),
    conditions,
    nodeSummary: object({ totalNum: int32, readyNum: int32 }),
    resourceSummary: object({
      allocatable: resources,
      allocating: resources,
      allocated: resources,
    }),
  }),
};

const targets = list(object({ "name!": string, replicas: int32 }), 1024);

export const resourceBinding: Record<string, Schema> = {
  "spec!": object({
    "resource!": object({
      "apiVersion!": string,
      "kind!": string,
      namespace: string,
      "name!": string,
      uid: string,
    }),
    replicas: int32,
    replicaRequirements: object({ resourceRequest: resources }),
    placement,
    conflictResolution,
    failover,
    clusters: targets,
    gracefulEvictionTasks: list(
      object({
        "fromCluster!": string,
        purgeMode: oneOf(["Directly", "Gracefully"]),
        "reason!": text(32),
        message: text(1024),
        "producer!": string,
        creationTimestamp: time,
      }),
      1024,
    ),
    rescheduleTriggeredAt: time,
  }),
  status: object({
    schedulerObservedGeneration: { type: "integer", format: "int64" },
    lastScheduledTime: time,
    conditions,
    aggregatedStatus: list(
      object({
        "clusterName!": string,
        status: anyObject,
        applied: flag,
        appliedMessage: string,
        health: oneOf(["Healthy", "Unhealthy", "Unknown"]),
      }),
      1024,
    ),
  }),
};

const identifier = object({
  "ordinal!": int32,
  group: string,
  "version!": string,
  "kind!": string,
  "resource!": string,
  namespace: string,
  "name!": string,
});

export const work: Record<string, Schema> = {
  "spec!": object({ workload: object({ manifests: list(anyObject, 64) }) }),
  status: object({
    conditions,
    manifestStatuses: list(
      object({
        "identifier!": identifier,
        status: anyObject,
        health: oneOf(["Healthy", "Unhealthy", "Unknown"]),
      }),
      64,
    ),
  }),
};
