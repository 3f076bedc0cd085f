import { type ComponentState, ComponentStates } from "../component-states.ts";
import { citeField } from "../evidence.ts";
import type { Rule } from "../rule.ts";

/** Reports nodes and components that are not running. */
export const componentState: Rule<ComponentState> = {
  about: [ComponentStates],
  reads: [],
  explain(object) {
    const { component, node, state } = object.status;
    if (state === "running") return [];

    const target = component ? `${component}@${node}` : node;
    const evidence = [citeField(object, "state", state)];
    if (!component && state !== "paused") {
      const text = {
        en: "This node is powered off, so nothing on it is running.",
        es: "Este nodo está apagado, así que no se ejecuta nada en él.",
      };
      return [{ severity: "problem", text, evidence, next: `flotilla start ${target}` }];
    }

    switch (state) {
      case "paused":
        return [
          {
            severity: "problem",
            text: {
              en: "It is paused, so it does no work and does not respond.",
              es: "Está en pausa: no hace nada ni responde.",
            },
            evidence,
            next: `flotilla resume ${target}`,
          },
        ];
      case "not ready":
        return [
          {
            severity: "waiting",
            text: {
              en: "Its process is running but failing its health checks.",
              es: "Su proceso funciona, pero no supera sus comprobaciones de salud.",
            },
            evidence,
            next: `flotilla logs ${target} --tail 20`,
          },
        ];
      default:
        return [
          {
            severity: "problem",
            text: { en: "Its process is not running.", es: "Su proceso no está en marcha." },
            evidence,
            next: `flotilla logs ${target} --tail 20`,
          },
        ];
    }
  },
};
