import {
  findCondition,
  isPodTerminal,
  isPodTerminating,
  type Node,
  Nodes,
  type Pod,
  Pods,
} from "@flotilla/api";
import { ComponentStates } from "../component-states.ts";
import { citeCondition, citeField } from "../evidence.ts";
import { findFitFailure, fitFailureFindings } from "../node-fit.ts";
import type { Finding, Rule } from "../rule.ts";
import type { ClusterSnapshot } from "../snapshot.ts";

/**
 * Explains why a pod is unscheduled: the scheduler's condition, then why each node is infeasible.
 */
export const scheduling: Rule<Pod> = {
  about: [Pods],
  reads: [Nodes, Pods],
  explain(pod, snapshot) {
    if (pod.spec?.nodeName || isPodTerminal(pod) || isPodTerminating(pod)) return [];
    const condition = findCondition(pod.status?.conditions, "PodScheduled");
    if (!condition) return notYetProcessed(pod, snapshot);

    if (condition.reason === "SchedulingGated") {
      const gates = pod.spec?.schedulingGates?.map(({ name }) => name).join(", ");
      return [
        {
          severity: "waiting",
          text: {
            en: `It is waiting for its scheduling gates to be removed: ${gates}.`,
            es: `Espera a que se retiren sus puertas de planificación (scheduling gates): ${gates}.`,
          },
          evidence: citeCondition(pod, "PodScheduled"),
        },
      ];
    }

    // The condition counts the reasons over all nodes, which a sample can't improve on.
    const nodes: readonly Node[] = snapshot.isSample ? [] : (snapshot.all(Nodes) ?? []);
    return [
      {
        severity: "problem",
        text: {
          en: "The scheduler has found no node for it.",
          es: "El planificador (scheduler) no ha encontrado ningún nodo para él.",
        },
        evidence: citeCondition(pod, "PodScheduled"),
      },
      ...fitFailureFindings(
        nodes
          .map((node) => findFitFailure(pod, node, snapshot))
          .filter((failure) => failure !== undefined),
        "problem",
      ),
    ];
  },
};

/** Explains a pod that has no PodScheduled condition. */
function notYetProcessed(pod: Pod, snapshot: ClusterSnapshot): Finding[] {
  const name = pod.spec?.schedulerName ?? "default-scheduler";
  const schedulers = (snapshot.all(ComponentStates) ?? []).filter(
    ({ status }) => status.component === "kube-scheduler",
  );
  const allDown =
    schedulers.length > 0 && schedulers.every(({ status }) => status.state !== "running");
  const text = {
    en: `No scheduler has processed it yet.${allDown ? " None of the cluster's schedulers is working." : ""}`,
    es: `Ningún planificador (scheduler) se ha ocupado de él todavía.${allDown ? " No funciona ninguno de los del clúster." : ""}`,
  };
  return [
    {
      severity: allDown ? "problem" : "waiting",
      text,
      evidence: [citeField(pod, "spec.schedulerName", name)],
      ...(allDown && { because: schedulers }),
    },
  ];
}
