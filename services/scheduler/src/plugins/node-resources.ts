import { isExtendedResourceName } from "@flotilla/api";
import { filterResources, type NodeInfo } from "@flotilla/api/scheduling/index.ts";
import { beforeFirst } from "@flotilla/base";
import { type Instance, MAX_SCORE, type Plugin } from "../plugin.ts";
import { FIT_SCHEMA, type FitArgs, LEAST_ALLOCATED, scoreOf } from "./resource-scores.ts";

/**
 * Rejects nodes without capacity for the pod's requests or for another pod. By default it prefers nodes with more free resources
 * (LeastAllocated).
 */
export const nodeResourcesFit: Plugin = {
  name: "NodeResourcesFit",
  retryOn: ["node-added", "node-changed", "pod-removed", "pod-changed", "device-classes-changed"],
  begin: fit({ scoringStrategy: LEAST_ALLOCATED }),
  settings: { schema: FIT_SCHEMA, apply: fit },
};

function fit({ scoringStrategy, ignoredResources = [], ignoredResourceGroups = [] }: FitArgs): Plugin["begin"] {
  const isListed = (name: string) => ignoredResources.includes(name) || ignoredResourceGroups.includes(beforeFirst(name, "/"));
  const counts = (name: string) => !isExtendedResourceName(name) || !isListed(name);
  return (cycle) => {
    const requested = [...cycle.amounts.requested].filter(([name]) => counts(name));
    const offered = cycle.listers.devices.offered(cycle.amounts.requested);
    return {
      filter: (node) => filterResources(node, requested, (name) => offered.has(name)),
      score: scoreOf(scoringStrategy, cycle),
    };
  };
}

/** Prefers nodes on which the pod brings the used shares of CPU and memory closer together. */
export const balancedAllocation: Plugin = {
  name: "NodeResourcesBalancedAllocation",
  retryOn: [],
  begin({ amounts }): Instance {
    const requesting = (name: string) => amounts.requested.get(name) ?? 0;
    if (requesting("cpu") === 0 && requesting("memory") === 0) return {}; // best-effort pods don't change the balance
    // The balance changes by 50 points at most in either direction, so the scores range from 50 to 100.
    const gain = (node: NodeInfo) => balanceOf(node, requesting) - balanceOf(node, () => 0);
    return { score: (node) => Math.floor(0.75 * MAX_SCORE + gain(node) / 2) };
  },
};

/** Returns 100 if the same shares of CPU and memory are in use, and 50 if one is used up and the other is unused. */
function balanceOf(node: NodeInfo, added: (name: string) => number): number {
  const [cpu, memory] = ["cpu", "memory"].map((name) => {
    const capacity = node.allocatable.get(name);
    return capacity ? Math.min(1, ((node.requested.get(name) ?? 0) + added(name)) / capacity) : undefined;
  });
  if (cpu === undefined || memory === undefined) return MAX_SCORE;
  // The standard deviation of two values is half their difference.
  return Math.floor((1 - Math.abs(cpu - memory) / 2) * MAX_SCORE);
}
