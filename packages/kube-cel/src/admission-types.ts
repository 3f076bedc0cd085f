/**
 * The types of the values that admission passes to expressions in addition to the object: the
 * request and its namespace.
 */
import {
  BOOL,
  type CelType,
  createListType,
  createMapType,
  DYN,
  INT,
  objectType,
  STRING,
  TIMESTAMP,
} from "@flotilla/cel";

const strings = (...names: string[]): Record<string, CelType> =>
  Object.fromEntries(names.map((name) => [name, STRING]));

const KIND = objectType("kubernetes.GroupVersionKind", strings("group", "version", "kind"));
const RESOURCE = objectType(
  "kubernetes.GroupVersionResource",
  strings("group", "version", "resource"),
);
/** The user who sends a request. */
export const USER = objectType("kubernetes.UserInfo", {
  ...strings("username", "uid"),
  groups: createListType(STRING),
  extra: createMapType(STRING, createListType(STRING)),
});

/** AdmissionRequest without the objects, which have their own variables. */
export const REQUEST = objectType("kubernetes.AdmissionRequest", {
  kind: KIND,
  resource: RESOURCE,
  requestKind: KIND,
  requestResource: RESOURCE,
  ...strings("subResource", "requestSubResource", "name", "namespace", "operation"),
  userInfo: USER,
  dryRun: BOOL,
  options: DYN,
});

const CONDITION = objectType("kubernetes.NamespaceCondition", {
  ...strings("status", "type", "message", "reason"),
  lastTransitionTime: TIMESTAMP,
});
const METADATA = objectType("kubernetes.NamespaceMetadata", {
  ...strings("name", "generateName", "namespace", "uid", "resourceVersion"),
  labels: createMapType(STRING, STRING),
  annotations: createMapType(STRING, STRING),
  creationTimestamp: TIMESTAMP,
  deletionTimestamp: TIMESTAMP,
  deletionGracePeriodSeconds: INT,
  generation: INT,
  finalizers: createListType(STRING),
});

export const NAMESPACE = objectType("kubernetes.Namespace", {
  metadata: METADATA,
  spec: objectType("kubernetes.NamespaceSpec", { finalizers: createListType(STRING) }),
  status: objectType("kubernetes.NamespaceStatus", {
    conditions: createListType(CONDITION),
    phase: STRING,
  }),
});
