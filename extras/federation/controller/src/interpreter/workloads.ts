import { healthy, type KindRules, observedGeneration, sumCounters } from "./rules.ts";

const DEPLOYMENT_COUNTS = [
  "replicas",
  "updatedReplicas",
  "readyReplicas",
  "availableReplicas",
  "unavailableReplicas",
];
const STATEFUL_COUNTS = [
  "replicas",
  "updatedReplicas",
  "readyReplicas",
  "availableReplicas",
  "currentReplicas",
];
const DAEMON_COUNTS = [
  ...["currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady"],
  ...["updatedNumberScheduled", "numberAvailable", "numberUnavailable"],
];

/** The rules that Deployments and StatefulSets have in common. */
const replicated: Omit<KindRules, "apiVersion" | "kind"> = {
  replicas: ({ spec }) => spec.replicas ?? 1,
  podSpec: ({ spec }) => spec.template?.spec,
  setReplicas: (object, replicas) => {
    object.spec.replicas = replicas;
  },
  health: ({ metadata, spec, status = {} }) =>
    healthy(
      status.observedGeneration === metadata.generation &&
        (status.updatedReplicas ?? 0) >= spec.replicas &&
        (status.availableReplicas ?? 0) >= (status.updatedReplicas ?? 0),
    ),
};

export const deployment: KindRules = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  ...replicated,
  aggregate: (object, members) => ({
    ...observedGeneration(object, members),
    ...sumCounters(members, DEPLOYMENT_COUNTS),
  }),
};

export const statefulSet: KindRules = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  ...replicated,
  // `status.replicas` is required for StatefulSets, even if it is 0.
  aggregate: (object, members) => ({
    ...observedGeneration(object, members),
    replicas: 0,
    ...sumCounters(members, STATEFUL_COUNTS),
  }),
};

export const daemonSet: KindRules = {
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  health: ({ metadata, status = {} }) =>
    healthy(
      status.observedGeneration === metadata.generation &&
        (status.updatedNumberScheduled ?? 0) >= status.desiredNumberScheduled &&
        (status.numberAvailable ?? 0) >= (status.updatedNumberScheduled ?? 0),
    ),
  aggregate: (object, members) => ({
    ...observedGeneration(object, members),
    currentNumberScheduled: 0,
    numberMisscheduled: 0,
    desiredNumberScheduled: 0,
    numberReady: 0,
    ...sumCounters(members, DAEMON_COUNTS),
  }),
};
