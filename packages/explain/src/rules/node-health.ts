import { findCondition, type Node, Nodes } from "@flotilla/api";
import { ComponentStates } from "../component-states.ts";
import { citeCondition, citeField } from "../evidence.ts";
import type { Finding, Rule, Text } from "../rule.ts";

const PRESSURES: Record<string, Text> = {
  MemoryPressure: {
    en: "It is low on memory and is evicting pods.",
    es: "Se está quedando sin memoria y desaloja pods.",
  },
  DiskPressure: {
    en: "It is low on disk space and is evicting pods.",
    es: "Se está quedando sin espacio en disco y desaloja pods.",
  },
  PIDPressure: {
    en: "It is low on process IDs.",
    es: "Se está quedando sin identificadores de proceso.",
  },
  NetworkUnavailable: { en: "Its network is not set up.", es: "Su red no está configurada." },
};

const STOPPED_REPORTING: Text = {
  en: "Its kubelet has stopped reporting.",
  es: "Su kubelet ha dejado de informar.",
};
const STILL_READY: Text = {
  en: "Its kubelet has stopped reporting. It stays Ready until the node lifecycle controller's grace period has passed.",
  es: "Su kubelet ha dejado de informar. Sigue en estado Ready hasta que termine el periodo de gracia del controlador de nodos.",
};

/** Explains why a node is NotReady, under pressure or cordoned. */
export const nodeHealth: Rule<Node> = {
  about: [Nodes],
  reads: [],
  explain(node, snapshot) {
    const findings: Finding[] = [];
    const ready = findCondition(node.status?.conditions, "Ready");
    const nodeState = snapshot.one(ComponentStates, node.metadata.name);
    if (nodeState && nodeState.status.state !== "running") {
      const text = ready?.status === "True" ? STILL_READY : STOPPED_REPORTING;
      findings.push({
        severity: "problem",
        text,
        evidence: citeCondition(node, "Ready"),
        because: [nodeState],
      });
    } else if (ready?.status === "Unknown") {
      findings.push({
        severity: "problem",
        text: {
          en: "Its kubelet has stopped reporting. The node may be down, paused or partitioned, or only the kubelet may have exited.",
          es: "Su kubelet ha dejado de informar. Puede que el nodo esté apagado, en pausa o aislado, o que solo haya terminado el kubelet.",
        },
        evidence: citeCondition(node, "Ready"),
        next: "flotilla status",
      });
    } else if (ready?.status === "False") {
      findings.push({
        severity: "problem",
        text: {
          en: "Its kubelet reports that it can't run pods.",
          es: "Su kubelet informa de que no puede ejecutar pods.",
        },
        evidence: citeCondition(node, "Ready"),
      });
    }

    for (const [type, text] of Object.entries(PRESSURES)) {
      if (findCondition(node.status?.conditions, type)?.status === "True") {
        findings.push({ severity: "problem", text, evidence: citeCondition(node, type) });
      }
    }

    if (node.spec?.unschedulable) {
      findings.push({
        severity: "waiting",
        text: {
          en: "It is cordoned: no new pods are scheduled on it.",
          es: "Está acordonado (cordon): no recibe pods nuevos.",
        },
        evidence: [citeField(node, "spec.unschedulable", true)],
        next: `kubectl uncordon ${node.metadata.name}`,
      });
    }

    return findings;
  },
};
