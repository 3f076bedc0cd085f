/**
 * Some terms of a pod select "pods with the same value of this label" (KEP-3633, KEP-3243). The
 * values of a new pod's own labels are written into the selectors of these terms.
 */
import type { LabelSelector } from "../../../types.ts";
import type { Pod, PodSpec } from "../types.ts";

interface Term {
  labelSelector?: LabelSelector;
  matchLabelKeys?: string[];
  mismatchLabelKeys?: string[];
}

export function mergeLabelKeys({ spec, metadata: { labels = {} } }: Pod): void {
  for (const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } of listTerms(spec)) {
    if (!labelSelector) continue;
    const requirements = (keys: readonly string[], operator: string) =>
      keys
        .filter((key) => labels[key] !== undefined)
        .map((key) => ({ key, operator, values: [labels[key]!] }));
    const added = [
      ...requirements(matchLabelKeys, "In"),
      ...requirements(mismatchLabelKeys, "NotIn"),
    ];
    if (added.length > 0) {
      labelSelector.matchExpressions = [...(labelSelector.matchExpressions ?? []), ...added];
    }
  }
}

function listTerms({ topologySpreadConstraints = [], affinity }: PodSpec): Term[] {
  const affinities = [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((of) => [
    ...(of?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(of?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(
      ({ podAffinityTerm }) => podAffinityTerm,
    ),
  ]);
  return [...topologySpreadConstraints, ...affinities];
}
