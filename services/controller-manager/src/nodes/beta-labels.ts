import type { Node } from "@flotilla/api";

/**
 * Maps a node's labels to their names before Kubernetes 1.14, which old manifests still use in
 * selectors.
 */
const BETA_LABELS: Record<string, string> = {
  "kubernetes.io/os": "beta.kubernetes.io/os",
  "kubernetes.io/arch": "beta.kubernetes.io/arch",
};

/**
 * Returns the deprecated labels that are missing or differ from the current label, or undefined if
 * there are none.
 */
export function planBetaLabels({
  metadata: { labels = {} },
}: Node): Record<string, string> | undefined {
  const wrong: [string, string][] = [];
  for (const [label, older] of Object.entries(BETA_LABELS)) {
    const value = labels[label];
    if (value !== undefined && value !== labels[older]) wrong.push([older, value]);
  }
  return wrong.length === 0 ? undefined : Object.fromEntries(wrong);
}
