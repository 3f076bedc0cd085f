import type { Pod } from "@flotilla/api";
import { type AdmissionPlugin, isPod } from "../plugin.ts";

/**
 * Adds a toleration for each extended resource that a pod requests. Nodes with such resources are
 * often tainted to repel other pods.
 */
export function extendedResourceToleration(): AdmissionPlugin {
  return {
    name: "ExtendedResourceToleration",
    mutate(attributes, object) {
      if (!isPod(attributes) || attributes.operation !== "CREATE") return;
      const { spec } = object as Pod;
      if (!spec) return;
      const names = [...(spec.containers ?? []), ...(spec.initContainers ?? [])].flatMap((c) =>
        Object.keys(c.resources?.requests ?? {}),
      );
      for (const key of [...new Set(names)].sort()) {
        if (!key.includes("/") || key.includes("kubernetes.io/")) continue;
        const known = spec.tolerations?.some(
          (t) => t.key === key && t.operator === "Exists" && !t.effect,
        );
        if (!known) spec.tolerations = [...(spec.tolerations ?? []), { key, operator: "Exists" }];
      }
    },
  };
}
