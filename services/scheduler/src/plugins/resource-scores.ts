import type { JsonSchema } from "@flotilla/api/custom/structural.ts";
import type { NodeInfo } from "@flotilla/api/scheduling/index.ts";
import type { DeviceSnapshot } from "../devices/allocate.ts";
import { computeDeviceUsage, type ResourceUsage } from "../devices/extended-resources.ts";
import { type Cycle, MAX_SCORE } from "../plugin.ts";

export interface ScoringStrategy {
  type: "LeastAllocated" | "MostAllocated" | "RequestedToCapacityRatio";
  resources: { name: string; weight: number }[];
  requestedToCapacityRatio?: { shape: { utilization: number; score: number }[] };
}

/** NodeResourcesFitArgs of KubeSchedulerConfiguration. */
export interface FitArgs {
  scoringStrategy: ScoringStrategy;
  ignoredResources?: string[];
  ignoredResourceGroups?: string[];
}

const CPU_AND_MEMORY = [
  { name: "cpu", weight: 1 },
  { name: "memory", weight: 1 },
];
export const LEAST_ALLOCATED: ScoringStrategy = {
  type: "LeastAllocated",
  resources: CPU_AND_MEMORY,
};

const names = { type: "array", items: { type: "string" } };
const between = (minimum: number, maximum: number) => ({ type: "integer", minimum, maximum });

export const FIT_SCHEMA: JsonSchema = {
  type: "object",
  properties: {
    ignoredResources: names,
    ignoredResourceGroups: names,
    scoringStrategy: {
      type: "object",
      default: {},
      properties: {
        type: {
          type: "string",
          enum: ["LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"],
          default: "LeastAllocated",
        },
        resources: {
          type: "array",
          default: CPU_AND_MEMORY,
          items: {
            type: "object",
            required: ["name"],
            properties: { name: { type: "string" }, weight: { ...between(1, 100), default: 1 } },
          },
        },
        requestedToCapacityRatio: {
          type: "object",
          required: ["shape"],
          properties: {
            shape: {
              type: "array",
              minItems: 1,
              items: {
                type: "object",
                required: ["utilization", "score"],
                properties: { utilization: between(0, 100), score: between(0, 10) },
              },
            },
          },
        },
      },
    },
  },
};

/** Maps the percentage of a resource that would be in use to a score from 0 to 100. */
type Curve = (usedPercent: number) => number;

/**
 * Returns a function that scores a node with the pod on it from 0 to 100, as the weighted mean over
 * the strategy's resources.
 */
export function createScorer(strategy: ScoringStrategy, cycle: Cycle): (node: NodeInfo) => number {
  const { amounts } = cycle;
  const usageOn = usageLookup(cycle);
  const curve = createCurve(strategy);

  // With a shape, upstream leaves resources that score 0 out of the mean, and rounds it.
  const isShaped = strategy.type === "RequestedToCapacityRatio";
  const requesting = (name: string) =>
    isEstimated(name) ? amounts.estimated[name] : (amounts.requested.get(name) ?? 0);
  // Resources that the pod doesn't request are left out, except CPU and memory, which every pod
  // needs.
  const counted = strategy.resources
    .map(({ name, weight }) => ({ name, weight, amount: requesting(name) }))
    .filter(({ name, amount }) => isEstimated(name) || amount > 0);

  return (node) => {
    let sum = 0;
    let weights = 0;
    for (const { name, weight, amount } of counted) {
      const { capacity, used } = usageOn(node, name);
      if (capacity === 0) continue;
      // The assumed requests of containers without any can add up to more than the node has.
      const score = Math.floor(curve(Math.min(100, (100 * (used + amount)) / capacity)));
      if (score === 0 && isShaped) continue;
      sum += weight * score;
      weights += weight;
    }
    return weights === 0 ? 0 : (isShaped ? Math.round : Math.floor)(sum / weights);
  };
}

/**
 * Returns a function that gives a node's capacity and usage of a resource. If the node has none
 * itself, the devices of a class may provide it.
 */
function usageLookup({
  pod,
  amounts,
  listers,
}: Cycle): (node: NodeInfo, name: string) => ResourceUsage {
  let snapshot: DeviceSnapshot | undefined;
  return (node, name) => {
    const capacity = node.allocatable(name);
    const deviceClass =
      capacity === 0 && !isEstimated(name)
        ? listers.devices.offered(amounts.requested).get(name)
        : undefined;
    if (!deviceClass) return { capacity, used: node.estimated(name) };
    snapshot ??= listers.devices.snapshot(pod);
    return computeDeviceUsage(deviceClass, node.node, snapshot);
  };
}

const isEstimated = (name: string): name is "cpu" | "memory" => name === "cpu" || name === "memory";

function createCurve({ type, requestedToCapacityRatio }: ScoringStrategy): Curve {
  switch (type) {
    case "LeastAllocated":
      return (used) => ((100 - used) * MAX_SCORE) / 100;
    case "MostAllocated":
      return (used) => (used * MAX_SCORE) / 100;
    case "RequestedToCapacityRatio":
      return brokenLinearFunction(requestedToCapacityRatio?.shape ?? []);
  }
}

/**
 * Interpolates linearly between the points of a shape, and is constant before the first and after
 * the last. Scores in a shape range from 0 to 10, so they are multiplied by 10.
 */
function brokenLinearFunction(shape: readonly { utilization: number; score: number }[]): Curve {
  const points = shape.map(({ utilization, score }) => ({
    at: utilization,
    score: (score * MAX_SCORE) / 10,
  }));
  return (used) => {
    const next = points.findIndex(({ at }) => used <= at);
    const to = points[next];
    if (!to) return points.at(-1)?.score ?? 0;
    const from = points[next - 1];
    return from
      ? from.score + ((to.score - from.score) * (used - from.at)) / (to.at - from.at)
      : to.score;
  };
}
