import { findCondition, isPodTerminal, isPodTerminating, Nodes, type Pod, Pods } from "@flotilla/api";
import { conditionOf } from "../evidence.ts";
import type { Rule } from "../rule.ts";

/** Reports that a pod's status is stale because its node has stopped reporting. */
export const unreachableNode: Rule<Pod> = {
  about: [Pods],
  reads: [Nodes],
  explain(pod, snapshot) {
    const node = snapshot.one(Nodes, pod.spec?.nodeName);
    if (!node || isPodTerminating(pod) || isPodTerminal(pod)) return [];
    if (findCondition(node.status?.conditions, "Ready")?.status !== "Unknown") return [];
    const name = node.metadata.name;
    return [
      {
        severity: "problem",
        text: {
          en: `Its node ${name} is not reporting, so the state of its containers is unknown and Services send it no requests.`,
          es: `Su nodo ${name} no informa. Por eso no se sabe si sus contenedores siguen en marcha, y los Services no le envían peticiones.`,
        },
        evidence: conditionOf(node, "Ready"),
        because: [node],
      },
    ];
  },
};
