// Operations that can't complete.
import { defineDiagnosis, explainEach } from "./diagnosis.ts";
import { addReplica, allowOneEviction, isReplicable } from "./patches.ts";

export const budgetBlocksDrain = defineDiagnosis({
  name: "budget-blocks-drain",
  explain: ({ blocked, workloads }) =>
    explainEach(blocked, ({ reason: text, blocked: { budget } = {} }) => {
      if (!budget) return undefined;
      const workload = workloads.find(({ budget: own }) => {
        return own?.metadata.name === budget.name && own.metadata.namespace === budget.namespace;
      });
      const advice =
        "Let the budget allow one eviction, with maxUnavailable: 1. As it is, it stops every upgrade of the nodes.";
      if (!workload) return { failures: [], text, advice };

      const isSingle = workload.replicas === 1;
      const canPatch = !isSingle || isReplicable(workload);
      const patches = [allowOneEviction(workload), ...(isSingle ? addReplica(workload) : [])];
      return {
        workload: workload.id,
        failures: [],
        text,
        advice: isSingle
          ? `${advice} That only protects ${workload.id} with a second replica.`
          : advice,
        ...(canPatch && { patches }),
      };
    }),
});

export const operationBlocked = defineDiagnosis({
  name: "operation-blocked",
  explain: ({ blocked, scenario }) =>
    blocked
      .filter((finding) => !finding.blocked?.budget)
      .map(({ reason }) => ({ workload: scenario.target, failures: [], text: reason })),
});
