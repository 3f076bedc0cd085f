import {
  integer,
  list,
  map,
  object,
  oneOf,
  type Schema,
  selector,
  text,
  withDefault,
} from "../gateway-api/schema.ts";

const string = text(253);
const anything: Schema = { "x-kubernetes-preserve-unknown-fields": true };

/** Selects clusters. */
export const affinity = object({
  labelSelector: selector,
  fieldSelector: object({
    matchExpressions: list(
      object({
        "key!": oneOf(["provider", "region", "zone"]),
        "operator!": oneOf(["In", "NotIn"]),
        values: list(string, 64),
      }),
      16,
    ),
  }),
  clusterNames: list(string, 256),
  exclude: list(string, 256),
});

const resourceSelector = object({
  "apiVersion!": { type: "string" },
  "kind!": { type: "string" },
  namespace: string,
  name: string,
  labelSelector: selector,
});

const toleration = object({
  key: { type: "string" },
  operator: oneOf(["Exists", "Equal"]),
  value: { type: "string" },
  effect: oneOf(["NoSchedule", "NoExecute"]),
  tolerationSeconds: { type: "integer", format: "int64" },
});

const replicaScheduling = object({
  replicaSchedulingType: withDefault(oneOf(["Duplicated", "Divided"]), "Divided"),
  replicaDivisionPreference: oneOf(["Aggregated", "Weighted"]),
  weightPreference: object({
    staticWeightList: list(object({ "targetCluster!": affinity, "weight!": integer(1) }), 256),
    dynamicWeight: oneOf(["AvailableReplicas"]),
  }),
});

const purgeMode = withDefault(oneOf(["Directly", "Gracefully"]), "Gracefully");
export const conflictResolution = withDefault(oneOf(["Abort", "Overwrite"]), "Abort");

/** Where an object may be placed. ResourceBindings have a copy. */
export const placement = object({
  clusterAffinity: affinity,
  clusterTolerations: list(toleration, 64),
  replicaScheduling,
});
export const failover = object({ cluster: object({ purgeMode }) });

export const propagationPolicy: Record<string, Schema> = {
  "spec!": object({
    "resourceSelectors!": list(resourceSelector, 256, { minItems: 1 }),
    placement,
    priority: withDefault({ type: "integer", format: "int32" }, 0),
    conflictResolution,
    failover,
  }),
};

const plain = oneOf(["add", "remove", "replace"]);
const argOverriders = list(
  object({
    "containerName!": string,
    "operator!": oneOf(["add", "remove"]),
    value: list({ type: "string" }, 256),
  }),
  64,
);
const pairs = list(object({ "operator!": plain, "value!": map({ type: "string" }, 256) }), 64);

export const overridePolicy: Record<string, Schema> = {
  "spec!": object({
    resourceSelectors: list(resourceSelector, 256),
    "overrideRules!": list(
      object({
        targetCluster: affinity,
        "overriders!": object({
          plaintext: list(
            object({ "path!": { type: "string" }, "operator!": plain, value: anything }),
            256,
          ),
          imageOverrider: list(
            object({
              predicate: object({ "path!": { type: "string" } }),
              "component!": oneOf(["Registry", "Repository", "Tag"]),
              "operator!": plain,
              value: { type: "string" },
            }),
            64,
          ),
          commandOverrider: argOverriders,
          argsOverrider: argOverriders,
          labelsOverrider: pairs,
          annotationsOverrider: pairs,
        }),
      }),
      64,
    ),
  }),
};

const conditionMatch = object({
  "conditionType!": { type: "string" },
  "operator!": oneOf(["In", "NotIn"]),
  "statusValues!": list(oneOf(["True", "False", "Unknown"]), 3),
});

export const clusterTaintPolicy: Record<string, Schema> = {
  "spec!": object({
    targetClusters: affinity,
    addOnConditions: list(conditionMatch, 16),
    removeOnConditions: list(conditionMatch, 16),
    "taints!": list(
      object({
        "key!": { type: "string" },
        value: { type: "string" },
        "effect!": oneOf(["NoSchedule", "NoExecute"]),
      }),
      16,
      {
        minItems: 1,
      },
    ),
  }),
};
