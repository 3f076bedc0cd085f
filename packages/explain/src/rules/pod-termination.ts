import { type Pod, Pods } from "@flotilla/api";
import { containerStatuses } from "../containers.ts";
import { citeField } from "../evidence.ts";
import type { Rule } from "../rule.ts";

/** Reports the outcome of a pod in a terminal phase. */
export const podTermination: Rule<Pod> = {
  about: [Pods],
  reads: [],
  explain(pod) {
    const { phase, reason, message } = pod.status ?? {};
    if (phase === "Succeeded") {
      const text = {
        en: "Its containers have completed successfully.",
        es: "Sus contenedores han terminado correctamente.",
      };
      return [{ severity: "fact", text, evidence: [citeField(pod, "status.phase", phase)] }];
    }

    if (phase !== "Failed") return [];
    if (reason) {
      const text = {
        en: `It has failed (${reason}), and will not be restarted.`,
        es: `Ha fallado (${reason}), y no se reiniciará.`,
      };
      return [
        {
          severity: "problem",
          text,
          evidence: [citeField(pod, "status.message", message ?? reason)],
        },
      ];
    }

    const codes = containerStatuses(pod)
      .filter(({ state }) => state?.terminated?.exitCode)
      .map(({ name, state }) => `${name}: ${state?.terminated?.exitCode}`);
    const text = {
      en: `It has failed, and will not be restarted. Exit codes: ${codes.join(", ") || "unknown"}.`,
      es: `Ha fallado, y no se reiniciará. Códigos de salida: ${codes.join(", ") || "desconocidos"}.`,
    };
    const next = `kubectl logs ${pod.metadata.name} -n ${pod.metadata.namespace} --all-containers`;
    return [{ severity: "problem", text, evidence: [citeField(pod, "status.phase", phase)], next }];
  },
};
