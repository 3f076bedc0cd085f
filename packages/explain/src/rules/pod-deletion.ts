import { findCondition, humanDuration, Nodes, type Pod, Pods } from "@flotilla/api";
import { citeCondition, citeField } from "../evidence.ts";
import type { Finding, Rule } from "../rule.ts";

/**
 * Explains why a pod is still Terminating: only its kubelet can confirm that the containers have
 * exited.
 */
export const podDeletion: Rule<Pod> = {
  about: [Pods],
  reads: [Nodes],
  explain(pod, snapshot): Finding[] {
    const { deletionTimestamp, finalizers = [], name, namespace } = pod.metadata;
    const nodeName = pod.spec?.nodeName;
    if (!deletionTimestamp || finalizers.length > 0 || !nodeName) return [];

    const evidence = [citeField(pod, "metadata.deletionTimestamp", deletionTimestamp)];
    const node = snapshot.one(Nodes, nodeName);
    const ready = findCondition(node?.status?.conditions, "Ready");
    if (node && ready?.status === "Unknown") {
      return [
        {
          severity: "problem",
          text: {
            en: `It stays Terminating because only the kubelet of ${nodeName} can confirm that its containers have terminated, and that kubelet is not reporting. If the node is really down, the pod can be force deleted. Otherwise it may run twice.`,
            es: `Sigue en Terminating porque solo el kubelet de ${nodeName} puede confirmar que sus contenedores han terminado, y ese kubelet no informa. Si el nodo está apagado de verdad, el pod se puede eliminar a la fuerza. Si no, podría ejecutarse dos veces.`,
          },
          evidence: [...evidence, ...citeCondition(node, "Ready")],
          because: [node],
          next: `kubectl delete pod ${name} -n ${namespace} --force`,
        },
      ];
    }

    const leftMs = Date.parse(deletionTimestamp) - snapshot.nowMs;
    if (leftMs > 0) {
      const left = humanDuration(leftMs);
      return [
        {
          severity: "waiting",
          text: {
            en: `It is being deleted. Its containers are terminating, and will be killed in ${left} if they have not exited.`,
            es: `Se está eliminando. Se ha pedido a sus contenedores que terminen; si no lo hacen, se les obligará dentro de ${left}.`,
          },
          evidence,
        },
      ];
    }

    const late = humanDuration(-leftMs);
    return [
      {
        severity: "waiting",
        text: {
          en: `Its grace period expired ${late} ago, and the kubelet of ${nodeName} hasn't confirmed yet that its containers have terminated.`,
          es: `Su periodo de gracia venció hace ${late}, y el kubelet de ${nodeName} aún no ha confirmado que sus contenedores hayan terminado.`,
        },
        evidence,
      },
    ];
  },
};
