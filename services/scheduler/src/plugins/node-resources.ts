import { isExtendedResourceName } from "@flotilla/api";
import { filterResources } from "@flotilla/api/scheduling/index.ts";
import { beforeFirst } from "@flotilla/base";
import { type Instance, MAX_SCORE, type Plugin } from "../plugin.ts";
import { createScorer, FIT_SCHEMA, type FitArgs, LEAST_ALLOCATED } from "./resource-scores.ts";

/**
 * Rejects nodes without capacity for the pod's requests or for another pod. By default it prefers
 * nodes with more free resources (LeastAllocated).
 */
export const nodeResourcesFit: Plugin = {
  name: "NodeResourcesFit",
  retryOn: ["node-added", "node-changed", "pod-removed", "pod-changed", "device-classes-changed"],
  begin: fit({ scoringStrategy: LEAST_ALLOCATED }),
  settings: { schema: FIT_SCHEMA, apply: fit },
};

function fit({
  scoringStrategy,
  ignoredResources = [],
  ignoredResourceGroups = [],
}: FitArgs): Plugin["begin"] {
  const isListed = (name: string) =>
    ignoredResources.includes(name) || ignoredResourceGroups.includes(beforeFirst(name, "/"));
  const counts = (name: string) => !isExtendedResourceName(name) || !isListed(name);
  return (cycle) => {
    const requested = Array.from(cycle.amounts.requested, ([name, amount]) => ({
      name,
      amount,
    })).filter(({ name }) => counts(name));
    const offered = cycle.listers.devices.offered(cycle.amounts.requested);
    const isDevice = (name: string) => offered.has(name);
    return {
      filter: (node) => filterResources(node, requested, isDevice),
      score: createScorer(scoringStrategy, cycle),
    };
  };
}

/** Prefers nodes on which the pod brings the used shares of CPU and memory closer together. */
export const balancedAllocation: Plugin = {
  name: "NodeResourcesBalancedAllocation",
  retryOn: [],
  begin({ amounts }): Instance {
    const cpu = amounts.requested.get("cpu") ?? 0;
    const memory = amounts.requested.get("memory") ?? 0;
    if (cpu === 0 && memory === 0) return {}; // best-effort pods don't change the balance
    return {
      score(node) {
        const cpuCapacity = node.allocatable("cpu");
        const memoryCapacity = node.allocatable("memory");
        if (cpuCapacity === 0 || memoryCapacity === 0) return UNCHANGED_BALANCE;
        const before = balance(
          node.requested("cpu") / cpuCapacity,
          node.requested("memory") / memoryCapacity,
        );
        const after = balance(
          (node.requested("cpu") + cpu) / cpuCapacity,
          (node.requested("memory") + memory) / memoryCapacity,
        );
        return Math.floor(UNCHANGED_BALANCE + (after - before) / 2);
      },
    };
  },
};

/**
 * The score of a node whose balance the pod doesn't change. The balance changes by 50 points at
 * most in either direction, so the scores range from 50 to 100.
 */
const UNCHANGED_BALANCE = 0.75 * MAX_SCORE;

/**
 * Returns 100 if the same shares of CPU and memory are in use, and 50 if one is used up and the
 * other is unused.
 */
function balance(cpuShare: number, memoryShare: number): number {
  // The standard deviation of two values is half their difference.
  return Math.floor(
    (1 - Math.abs(Math.min(1, cpuShare) - Math.min(1, memoryShare)) / 2) * MAX_SCORE,
  );
}
