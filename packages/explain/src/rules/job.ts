import { findCondition, type Job, Jobs, Pods } from "@flotilla/api";
import { citeCondition, citeField } from "../evidence.ts";
import type { Rule } from "../rule.ts";

/** Reports a Job's progress, or why it failed. */
export const job: Rule<Job> = {
  about: [Jobs],
  reads: [Pods],
  explain(object, snapshot) {
    const { spec, status } = object;
    const { succeeded = 0, failed = 0 } = status ?? {};

    if (findCondition(status?.conditions, "Failed")?.status === "True") {
      const text = {
        en: `It has failed: ${failed} of its pods did.`,
        es: `Ha fallado: fallaron ${failed} de sus pods.`,
      };
      return [
        {
          severity: "problem",
          text,
          evidence: citeCondition(object, "Failed"),
          because: snapshot.owned(Pods, object),
        },
      ];
    }

    if (findCondition(status?.conditions, "Complete")?.status === "True") {
      return [
        {
          severity: "fact",
          text: { en: "It is complete.", es: "Está completo." },
          evidence: citeCondition(object, "Complete"),
        },
      ];
    }

    if (spec?.suspend) {
      const text = {
        en: "It is suspended, so it has no pods.",
        es: "Está suspendido, por eso no tiene pods.",
      };
      return [{ severity: "waiting", text, evidence: [citeField(object, "spec.suspend", true)] }];
    }

    const total = spec?.completions ?? 1;
    const text = {
      en: `${succeeded} of ${total} completions are done. Failed pods: ${failed}.`,
      es: `Hechas ${succeeded} de ${total} ejecuciones. Pods fallidos: ${failed}.`,
    };
    return [
      {
        severity: "waiting",
        text,
        evidence: [citeField(object, "status", { succeeded, failed })],
        because: snapshot.owned(Pods, object),
      },
    ];
  },
};
