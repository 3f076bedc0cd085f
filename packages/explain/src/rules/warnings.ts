import type { KubeObject } from "@flotilla/api";
import { citeEvent } from "../evidence.ts";
import type { Rule } from "../rule.ts";

const MAX_SHOWN = 3;

/** Reports an object's latest Warning events. The problem may have been resolved since. */
export const warnings: Rule<KubeObject> = {
  reads: [],
  explain: (object, snapshot) =>
    snapshot
      .events(object)
      .filter(({ type }) => type === "Warning")
      .slice(0, MAX_SHOWN)
      .map((event) => ({
        severity: "fact",
        text: { en: "There was a warning about it.", es: "Hubo una advertencia sobre él." },
        evidence: [citeEvent(event)],
      })),
};
