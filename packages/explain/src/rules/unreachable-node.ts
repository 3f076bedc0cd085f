import {
  findCondition,
  isPodTerminal,
  isPodTerminating,
  Nodes,
  type Pod,
  Pods,
} from "@flotilla/api";
import { ComponentStates } from "../component-states.ts";
import { citeCondition } from "../evidence.ts";
import type { Finding, Rule, Text } from "../rule.ts";

/** Reports that a pod's status is stale because its node has stopped reporting. */
export const unreachableNode: Rule<Pod> = {
  about: [Pods],
  reads: [Nodes],
  explain(pod, snapshot) {
    const node = snapshot.one(Nodes, pod.spec?.nodeName);
    if (!node || isPodTerminating(pod) || isPodTerminal(pod)) return [];
    const { name } = node.metadata;
    const problem = (text: Text): Finding[] => [
      { severity: "problem", text, evidence: citeCondition(node, "Ready"), because: [node] },
    ];
    if (findCondition(node.status?.conditions, "Ready")?.status === "Unknown") {
      return problem({
        en: `Its node ${name} is not reporting, so the state of its containers is unknown and Services send it no requests.`,
        es: `Su nodo ${name} no informa. Por eso no se sabe si sus contenedores siguen en marcha, y los Services no le envían peticiones.`,
      });
    }
    if ((snapshot.one(ComponentStates, name)?.status.state ?? "running") === "running") return [];
    return problem({
      en: `Its node ${name} is not running. The control plane hasn't noticed that yet, so the pod's status is out of date.`,
      es: `Su nodo ${name} no está en marcha. El plano de control aún no lo ha notado, así que el estado del pod no está actualizado.`,
    });
  },
};
