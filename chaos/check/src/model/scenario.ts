/** The scenarios that write to a data store while its primary fails. */
export const PRIMARY_SCENARIO_TYPES = [
  "primary-crash",
  "primary-drain",
  "primary-isolation",
  "primary-power-failure",
] as const;
export type PrimaryScenarioType = (typeof PRIMARY_SCENARIO_TYPES)[number];

export const SCENARIO_TYPES = [
  "upgrade",
  "rollback",
  "rollout",
  "broken-rollout",
  "scale-down",
  "crash",
  "memory-limit",
  "dependency-down",
  "dependency-slow",
  "dns-outage",
  "cold-start",
  "cpu-starvation",
  "power-failure",
  "zone-failure",
  "drain",
  ...PRIMARY_SCENARIO_TYPES,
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

export const hitsPrimary = (type: ScenarioType): type is PrimaryScenarioType =>
  PRIMARY_SCENARIO_TYPES.some((each) => each === type);

export const cutsPower = ({ type }: Scenario): boolean =>
  ["power-failure", "zone-failure", "primary-power-failure"].includes(type);

/**
 * Returns whether a scenario needs the cluster for itself. One that hits nodes would disturb the other
 * copies of the application, and they would distort the time of a failover.
 */
export const runsAlone = (scenario: Scenario): boolean =>
  cutsPower(scenario) ||
  hitsPrimary(scenario.type) ||
  ["cpu-starvation", "drain"].includes(scenario.type);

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
