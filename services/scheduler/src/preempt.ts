import {
  findCondition,
  isPodTerminating,
  matchesLabelSelector,
  type Pod,
  type PodDisruptionBudget,
} from "@flotilla/api";
import { type NodeInfo, podKey } from "@flotilla/api/scheduling/index.ts";
import { zip } from "@flotilla/base";
import { type Framework, rejectionOn } from "./decide.ts";
import type { Cycle, Listers, Rejection } from "./plugin.ts";

export interface Preemption {
  node: NodeInfo;
  /** The pods to evict, most important first. */
  victims: Pod[];
  /** Number of victims whose eviction violates a PodDisruptionBudget. */
  violations: number;
}

export type PreemptionResult =
  /** Contains at least one candidate. */
  | { kind: "found"; candidates: Preemption[] }
  /** For each node that was tried, the reasons why removing pods would not be enough. */
  | { kind: "none"; tried: Map<string, string[]> }
  | { kind: "ineligible"; why: string };

/**
 * The search stops at this many candidates, unless all of them violate a PodDisruptionBudget.
 * Upstream's limit is 10 % of the nodes, but at least 100.
 */
const NODES_LIMIT = 100;

const priority = (pod: Pod) => pod.spec?.priority ?? 0;

/**
 * Finds nodes on which the pod would fit if pods of lower priority were removed. This function is
 * pure.
 */
export function preempt(
  cycle: Cycle,
  framework: Framework,
  rejections: ReadonlyMap<string, Rejection>,
): PreemptionResult {
  const why = ineligible(cycle, rejections);
  if (why !== undefined) return { kind: "ineligible", why };
  const tried = new Map<string, string[]>();
  const found: Preemption[] = [];
  for (const node of cycle.snapshot.nodes) {
    if (rejections.get(node.name)?.unresolvable !== false) continue;
    const outcome = selectVictimsOnNode(cycle, framework, node);
    if (!outcome) continue;
    if ("victims" in outcome) {
      found.push(outcome);
    } else {
      tried.set(node.name, outcome.reasons);
    }
    if (found.length >= NODES_LIMIT && found.some(({ violations }) => violations === 0)) break;
  }
  if (found.length === 0) return { kind: "none", tried };
  return { kind: "found", candidates: found };
}

/** Returns the candidate with the lowest cost (upstream's pickOneNodeForPreemption). */
export const cheapest = (candidates: readonly Preemption[]): Preemption =>
  candidates.reduce((a, b) => (cheaper(b, a) ? b : a));

function ineligible(
  { pod, snapshot }: Cycle,
  rejections: ReadonlyMap<string, Rejection>,
): string | undefined {
  if (pod.spec.preemptionPolicy === "Never") return "not eligible due to preemptionPolicy=Never.";
  const nominated = snapshot.nodes.find((n) => n.name === pod.status?.nominatedNodeName);
  // Waiting for the victims is of no use if the node would reject the pod without them, too.
  if (!nominated || rejections.get(nominated.name)?.unresolvable) return undefined;
  const hasTerminatingVictim = [...nominated.pods.values()].some(
    (p) => isPreempted(p.pod) && priority(p.pod) < priority(pod),
  );
  return hasTerminatingVictim
    ? "not eligible due to a terminating pod on the nominated node."
    : undefined;
}

function isPreempted(pod: Pod): boolean {
  const condition = findCondition(pod.status?.conditions, "DisruptionTarget");
  return (
    isPodTerminating(pod) &&
    condition?.status === "True" &&
    condition.reason === "PreemptionByScheduler"
  );
}

/**
 * Finds as few victims on one node as possible. Returns the rejection if removing all pods of lower
 * priority is not enough, or undefined if there are none.
 */
function selectVictimsOnNode(
  cycle: Cycle,
  framework: Framework,
  node: NodeInfo,
): Preemption | Rejection | undefined {
  const lower = [...node.pods.values()]
    .map((placed) => placed.pod)
    .filter((pod) => priority(pod) < priority(cycle.pod));
  if (lower.length === 0) return undefined;

  const removed = new Set(lower.map(podKey));
  const rejected = () => {
    const copy = node.without(removed);
    return rejectionOn(
      { ...cycle, snapshot: cycle.snapshot.replace(new Map([[node, copy]])) },
      framework,
      copy,
    );
  };

  const rejection = rejected();
  if (rejection) return rejection;

  // Reprieve as many pods as possible. Those that a PodDisruptionBudget protects come first, then
  // the most important ones.
  const ranked = lower.toSorted(byImportance);
  const violating = podsViolatingBudgets(ranked, cycle.listers);
  for (const pod of [
    ...ranked.filter((p) => violating.has(p)),
    ...ranked.filter((p) => !violating.has(p)),
  ]) {
    removed.delete(podKey(pod));
    if (rejected()) removed.add(podKey(pod));
  }

  const victims = ranked.filter((pod) => removed.has(podKey(pod)));
  return { node, victims, violations: victims.filter((pod) => violating.has(pod)).length };
}

const startedAtMs = ({ status }: Pod) =>
  status?.startTime ? Date.parse(status.startTime) : Number.POSITIVE_INFINITY;

/** Compares pods by priority, highest first, then by start time, oldest first. */
const byImportance = (a: Pod, b: Pod) =>
  priority(b) - priority(a) || startedAtMs(a) - startedAtMs(b) || 0;

/**
 * Returns the pods whose eviction would violate a PodDisruptionBudget. The pods earlier in the list
 * use up the allowed disruptions.
 */
function podsViolatingBudgets(pods: readonly Pod[], listers: Listers): Set<Pod> {
  const allowed = new Map<PodDisruptionBudget, number>();
  const violators = new Set<Pod>();
  for (const pod of pods) {
    for (const budget of listers.budgets(pod.metadata.namespace!)) {
      // A pod that is already being evicted has been subtracted from the allowed disruptions
      // before.
      if (
        !matchesLabelSelector(budget.spec?.selector, pod.metadata.labels) ||
        pod.metadata.name! in (budget.status?.disruptedPods ?? {})
      ) {
        continue;
      }
      const left = (allowed.get(budget) ?? budget.status?.disruptionsAllowed ?? 0) - 1;
      allowed.set(budget, left);
      if (left < 0) violators.add(pod);
    }
  }
  return violators;
}

/**
 * Returns the cost of a preemption as a list of numbers, most important first. Lists are compared
 * lexicographically.
 */
function cost({ victims, violations }: Preemption): number[] {
  const highest = Math.max(...victims.map(priority));
  const sum = victims.reduce((total, victim) => total + priority(victim) + 2 ** 31, 0);
  const oldestMs = Math.min(
    ...victims.filter((victim) => priority(victim) === highest).map(startedAtMs),
  );
  return [violations, highest, sum, victims.length, -oldestMs];
}

function cheaper(a: Preemption, b: Preemption): boolean {
  const difference = zip(cost(a), cost(b)).find(([one, other]) => one !== other);
  return difference !== undefined && difference[0] < difference[1];
}
