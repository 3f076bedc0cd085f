import type { KubeObject } from "../../../types.ts";
import type { PodTemplateSpec } from "../types.ts";

/**
 * Gives a Job or ReplicationController without labels the labels of its stored template. Upstream
 * fills them in whenever it reads such an object, so they are also there after an update of the
 * status that was sent without labels and without the template.
 */
export function keepTemplateLabels(
  { metadata }: KubeObject,
  old: { spec?: { template?: PodTemplateSpec } },
): void {
  const labels = old.spec?.template?.metadata?.labels;
  if (labels && Object.keys(metadata.labels ?? {}).length === 0) metadata.labels = { ...labels };
}
