// Operations that can't complete.
import type { Obstacle } from "../model/records.ts";
import {
  defineDiagnosis,
  type Evidence,
  explainEach,
  type Hypothesis,
  type ObservedWorkload,
} from "./diagnosis.ts";
import { isRollout } from "./evidence.ts";
import {
  addReplica,
  allowOneEviction,
  isReplicable,
  patchWorkload,
  REPLICA_CAVEAT,
} from "./patches.ts";
import { explainsStuckPods } from "./restarts.ts";

export const budgetBlocksDrain = defineDiagnosis({
  name: "budget-blocks-drain",
  isBlocking: true,
  explain: ({ blocked, workloads }) =>
    explainEach(blocked, ({ reason: text, blocked: { budget, hasSeveralBudgets } = {} }) => {
      if (hasSeveralBudgets) {
        const advice = "Change the selectors or the labels, so that each pod has only one budget.";
        return { failures: [], text, isObserved: true, advice };
      }
      if (!budget) return undefined;
      const workload = workloads.find(({ budget: own }) => {
        return own?.metadata.name === budget.name && own.metadata.namespace === budget.namespace;
      });
      const advice =
        "Let the budget allow one eviction, with maxUnavailable: 1. As it is, it stops every upgrade of the nodes.";
      const found = { workload: workload?.id, failures: [], text, isObserved: true };
      if (!workload) return { ...found, advice };

      const patch = allowOneEviction(workload);
      if (workload.replicas > 1) {
        return {
          ...found,
          hypotheses: [{ change: "maxUnavailable: 1", advice, patches: [patch] }],
        };
      }

      const withReplica = `${advice} That only protects ${workload.id} with a second replica.`;
      if (!isReplicable(workload)) return { ...found, advice: withReplica };
      const hypothesis = {
        change: "maxUnavailable: 1 and a second replica",
        advice: withReplica,
        caveat: REPLICA_CAVEAT,
        patches: [patch, ...addReplica(workload)],
      };
      return { ...found, hypotheses: [hypothesis] };
    }),
});

/** Returns the first pod that was still waiting for a node or a volume when the run ended. */
function findWaitingPod({ pods }: ObservedWorkload, reason: Obstacle["reason"]) {
  const pod = pods.find(
    ({ obstacle, readyPeriods }) => obstacle?.reason === reason && readyPeriods.length === 0,
  );
  return pod?.obstacle && { name: pod.name, message: pod.obstacle.message };
}

/** Returns the workloads that may be the reason why the scenario didn't complete. */
const listSuspects = ({
  blocked,
  hasRecovered,
  workloads,
}: Evidence): readonly ObservedWorkload[] => (blocked.length > 0 || !hasRecovered ? workloads : []);

/** Proposes a rollout without additional pods. */
export function replaceBeforeSurging(workload: ObservedWorkload, evidence: Evidence): Hypothesis[] {
  if (!isRollout(evidence) || workload.kind !== "Deployment" || workload.replicas < 2) return [];
  const strategy = { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } };
  return [
    {
      change: "maxSurge: 0 and maxUnavailable: 1",
      advice:
        "Let the rollout stop an old pod before it starts a new one, with maxSurge: 0 and maxUnavailable: 1.",
      patches: [patchWorkload(workload, { strategy })],
    },
  ];
}

export const unschedulable = defineDiagnosis({
  name: "unschedulable",
  isBlocking: true,
  explain: (evidence) =>
    explainEach(listSuspects(evidence), (workload) => {
      const pod = findWaitingPod(workload, "Unschedulable");
      if (!pod) return undefined;
      const reasons = pod.message.replace(/\. (no new claims|preemption).*|\.$/s, "");
      return {
        workload: workload.id,
        failures: [],
        isObserved: true,
        text: `no node accepts ${pod.name}: ${reasons}`,
        advice:
          "Keep a spare node that satisfies its constraints. If production always has one, raise `workers` in the check file.",
        hypotheses: replaceBeforeSurging(workload, evidence),
      };
    }),
});

export const quotaExceeded = defineDiagnosis({
  name: "quota-exceeded",
  isBlocking: true,
  explain: (evidence) =>
    explainEach(listSuspects(evidence), (workload) => {
      const refusal = /exceeded quota.*/.exec(workload.creationError ?? "")?.[0];
      if (!refusal) return undefined;
      return {
        workload: workload.id,
        failures: [],
        isObserved: true,
        text: `a new pod of ${workload.id} can't be created: ${refusal}`,
        advice:
          "Raise the ResourceQuota, so that it has room for the additional pods of a rollout.",
        hypotheses: replaceBeforeSurging(workload, evidence),
      };
    }),
});

export const volumeAttachedElsewhere = defineDiagnosis({
  name: "volume-attached-elsewhere",
  isBlocking: true,
  explain: (evidence) =>
    explainEach(listSuspects(evidence), (workload) => {
      const pod = findWaitingPod(workload, "MultiAttach");
      if (!pod) return undefined;
      const recreate = {
        change: "the strategy Recreate",
        advice: "Use the strategy Recreate, so that the old pod releases the volume first.",
        caveat: "Each rollout then has an outage",
        patches: [patchWorkload(workload, { strategy: { type: "Recreate", rollingUpdate: null } })],
      };
      return {
        workload: workload.id,
        failures: [],
        isObserved: true,
        text: `${pod.name} can't start, because its ReadWriteOnce volume is attached to another node: ${pod.message}`,
        advice:
          "Give each pod its own volume, as a StatefulSet does, or use storage that nodes can share.",
        hypotheses: isRollout(evidence) && workload.kind === "Deployment" ? [recreate] : [],
      };
    }),
});

export const operationBlocked = defineDiagnosis({
  name: "operation-blocked",
  isBlocking: true,
  explain(evidence) {
    const { rejections = [], failedHook } = evidence.release ?? {};
    const isExplained =
      rejections.length > 0 ||
      failedHook !== undefined ||
      explainsStuckPods(evidence) ||
      [unschedulable, quotaExceeded, volumeAttachedElsewhere].some(
        ({ explain }) => explain(evidence, []).length > 0,
      );
    return evidence.blocked
      .filter(({ blocked }) => !blocked?.budget && !blocked?.hasSeveralBudgets && !isExplained)
      .map(({ reason }) => ({ workload: evidence.scenario.target, failures: [], text: reason }));
  },
});
