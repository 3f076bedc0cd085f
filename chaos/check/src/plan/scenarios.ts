// Decides which scenarios apply to an application. Pure.
import { findRolloutProblem } from "@flotilla/chaos-runner";
import { type Behavior, isBuiltIn, isStandIn, type Workload } from "../model/application.ts";
import {
  changesVersion,
  SCENARIO_TYPES,
  type Scenario,
  type ScenarioType,
} from "../model/scenario.ts";

const MAX_NAME_LENGTH = 63;

type Traffic = Pick<Behavior, "requests" | "calls" | "reached" | "consumers">;

interface Definition {
  /** The scenario's title. If it hits one workload, that workload's name is appended. */
  title: string;
  /** Whether the scenario applies to a workload. Undefined if it concerns the whole application. */
  hits?: (workload: Workload, behavior: Traffic) => boolean;
}

const isReached = ({ id }: Workload, { reached }: Traffic) => reached.includes(id);
const isNeeded = (workload: Workload, traffic: Traffic) =>
  isReached(workload, traffic) || traffic.consumers.includes(workload.id);
const canRollOut = (workload: Workload) =>
  isBuiltIn(workload) && findRolloutProblem(workload.object) === undefined;

const DEFINITIONS: Record<ScenarioType, Definition> = {
  upgrade: { title: "the upgrade" },
  rollback: { title: "the rollback" },
  // Even without requests, it shows whether pods exit in time.
  rollout: { title: "a rollout of", hits: canRollOut },
  "broken-rollout": {
    title: "a broken rollout of",
    hits: (workload, behavior) => canRollOut(workload) && isReached(workload, behavior),
  },
  "scale-down": {
    title: "a scale-down of",
    hits: (workload, behavior) =>
      ["Deployment", "StatefulSet"].includes(workload.kind) &&
      workload.replicas > 1 &&
      isNeeded(workload, behavior),
  },
  crash: { title: "a crash of", hits: isNeeded },
  "dependency-down": {
    title: "an outage of",
    hits: ({ id }, { calls }) => calls.some(({ to }) => to === id),
  },
  "dependency-slow": {
    title: "a slowdown of",
    hits: ({ id }, { calls, reached }) =>
      calls.some(({ from, to }) => to === id && reached.includes(from)),
  },
  "dns-outage": { title: "a DNS outage" },
  "cold-start": { title: "a cold start" },
  "power-failure": { title: "a node's power failure" },
  drain: { title: "a drain of each node" },
};

/** Returns the scenarios in the order in which they run. Entry points come first. */
export function listScenarios(
  workloads: readonly Workload[],
  behavior: Traffic,
  { hasOldVersion = false } = {},
): Scenario[] {
  const rank = ({ id }: Workload) => [...behavior.reached, id].indexOf(id);
  const sorted = workloads.toSorted((a, b) => rank(a) - rank(b));

  return SCENARIO_TYPES.flatMap((type): Scenario[] => {
    const { title, hits } = DEFINITIONS[type];
    if (!hits) {
      const scenario = { name: type, type, title };
      if (changesVersion(scenario) && !hasOldVersion) return [];
      const needsRequests = type === "dns-outage" || type === "power-failure";
      return needsRequests && behavior.requests.length === 0 ? [] : [scenario];
    }

    const scenarios: Scenario[] = [];
    for (const [i, workload] of sorted.entries()) {
      const { id } = workload;
      if (!hits(workload, behavior)) continue;
      // How the application copes without its database is real, but a stand-in's flaws aren't.
      if (isStandIn(workload) && !type.startsWith("dependency-")) continue;
      const name = `${type}-${id}`;
      const isLabel = name.length <= MAX_NAME_LENGTH && !name.includes(".");
      scenarios.push({
        name: isLabel ? name : `${type}-${i + 1}`,
        type,
        title: `${title} ${id}`,
        target: id,
      });
    }
    return scenarios;
  });
}

/**
 * Selects scenarios by name or type, or all of them if `wanted` is empty.
 * @throws Error if a name or type matches nothing
 */
export function selectScenarios(all: readonly Scenario[], wanted: readonly string[]): Scenario[] {
  const matches = ({ name, type }: Scenario, word: string) => word === name || word === type;
  const missing = wanted.find((word) => !all.some((scenario) => matches(scenario, word)));
  if (missing !== undefined) {
    throw new Error(
      `--scenario ${missing} doesn't apply to this application, which has ${all.map(({ name }) => name).join(", ")}`,
    );
  }
  // A rollback follows an upgrade.
  const needed = wanted.includes("rollback") ? [...wanted, "upgrade"] : wanted;
  return all.filter((each) => needed.length === 0 || needed.some((word) => matches(each, word)));
}
