export const SCENARIO_TYPES = [
  "upgrade",
  "rollback",
  "rollout",
  "broken-rollout",
  "scale-down",
  "crash",
  "dependency-down",
  "dependency-slow",
  "dns-outage",
  "cold-start",
  "power-failure",
  "drain",
] as const;
export type ScenarioType = (typeof SCENARIO_TYPES)[number];

export interface Scenario {
  /** The name of the scenario and of its experiment, such as "rollout-web". */
  name: string;
  type: ScenarioType;
  /** A phrase that can follow "requests failed in", such as "a rollout of web". */
  title: string;
  /** The ID of the workload that the scenario hits, or undefined for the whole application. */
  target?: string;
}

/**
 * Returns whether a scenario hits nodes, and so would disturb the other copies of the application.
 */
export const touchesNodes = ({ type }: Scenario): boolean =>
  type === "power-failure" || type === "drain";

/**
 * Returns whether Kubernetes announces a scenario's disruption to the pods, so that no request has
 * to fail.
 */
export const isGraceful = ({ type }: Scenario): boolean =>
  ["upgrade", "rollback", "rollout", "broken-rollout", "scale-down", "drain"].includes(type);

/** Returns whether a scenario goes from one version of the application to the other. */
export const changesVersion = ({ type }: Scenario): boolean =>
  type === "upgrade" || type === "rollback";

/** Returns whether a scenario takes away something that the application calls. */
export const removesDependency = ({ type }: Scenario): boolean =>
  ["dependency-down", "dependency-slow", "dns-outage"].includes(type);
