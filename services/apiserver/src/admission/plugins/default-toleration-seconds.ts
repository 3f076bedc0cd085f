import type { Pod } from "@flotilla/api";
import { type AdmissionPlugin, isPod } from "../plugin.ts";

/**
 * Adds tolerations that keep pods on a not-ready or unreachable node for a limited time (default
 * five minutes), unless they have their own.
 */
export function defaultTolerationSeconds({
  tolerations,
}: {
  tolerations: { notReadySeconds: number; unreachableSeconds: number };
}): AdmissionPlugin {
  const taints = [
    ["node.kubernetes.io/not-ready", tolerations.notReadySeconds],
    ["node.kubernetes.io/unreachable", tolerations.unreachableSeconds],
  ] as const;
  return {
    name: "DefaultTolerationSeconds",
    mutate(attributes, object) {
      if (!isPod(attributes)) return;
      const { spec } = object as Pod;
      if (!spec) return;
      for (const [key, tolerationSeconds] of taints) {
        const tolerated = (spec.tolerations ?? []).some(
          (t) => (!t.key || t.key === key) && (!t.effect || t.effect === "NoExecute"),
        );
        if (tolerated) continue;
        spec.tolerations = [
          ...(spec.tolerations ?? []),
          { key, operator: "Exists", effect: "NoExecute", tolerationSeconds },
        ];
      }
    },
  };
}
