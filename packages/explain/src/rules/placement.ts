import { isMirrorPod, type Node, Nodes, type Pod, Pods } from "@flotilla/api";
import { citeEvent, citeField, names } from "../evidence.ts";
import { findFitFailure, fitFailureFindings } from "../node-fit.ts";
import type { Finding, Rule } from "../rule.ts";

/** Reports a pod's node, and why the other nodes are not feasible. */
export const placement: Rule<Pod> = {
  about: [Pods],
  reads: [Nodes, Pods],
  explain(pod, snapshot) {
    const nodeName = pod.spec?.nodeName;
    if (!nodeName) return [];

    const nodeNameField = citeField(pod, "spec.nodeName", nodeName);
    if (isMirrorPod(pod)) {
      const text = {
        en: `It is a static pod: the kubelet of ${nodeName} runs it from a manifest file on that node, without the scheduler.`,
        es: `Es un pod estático: el kubelet de ${nodeName} lo ejecuta a partir de un manifiesto de ese nodo, sin pasar por el planificador (scheduler).`,
      };
      return [{ severity: "fact", text, evidence: [nodeNameField] }];
    }

    const scheduled = snapshot.events(pod).find(({ reason }) => reason === "Scheduled");
    const chosen: Finding = {
      severity: "fact",
      text: scheduled
        ? {
            en: `The scheduler assigned it to ${nodeName}.`,
            es: `El planificador (scheduler) lo ha asignado a ${nodeName}.`,
          }
        : { en: `It is on ${nodeName}.`, es: `Está en ${nodeName}.` },
      evidence: [scheduled ? citeEvent(scheduled) : nodeNameField],
    };
    if (snapshot.isSample) return [chosen];

    const others: readonly Node[] = (snapshot.all(Nodes) ?? []).filter(
      ({ metadata }) => metadata.name !== nodeName,
    );
    const failures = others.map((node) => findFitFailure(pod, node, snapshot));
    const feasible = others
      .filter((_, i) => !failures[i])
      .map(({ metadata }) => metadata.name)
      .filter((name) => name !== undefined);
    const rest: Finding = {
      severity: "fact",
      text: {
        en: `Nothing seen here keeps it from ${names(feasible)}. Among the feasible nodes, the scheduler picks the one with the highest score. Scores are not recorded.`,
        es: `Nada de lo que se ve aquí le impide estar en ${names(feasible)}. Entre los nodos viables, el planificador elige el de mayor puntuación. Las puntuaciones no se guardan.`,
      },
      evidence: [],
    };

    return [
      chosen,
      ...fitFailureFindings(
        failures.filter((failure) => failure !== undefined),
        "fact",
      ),
      ...(scheduled && feasible.length > 0 ? [rest] : []),
    ];
  },
};
