/** Warnings for deprecated PersistentVolume fields (upstream: pkg/api/persistentvolume). */
import { deprecatedSources, deprecatedTermLabels } from "../pod-spec/warnings/deprecations.ts";
import type { PersistentVolume } from "../types.ts";
import { OLD_MOUNT_OPTIONS } from "./validation.ts";

const ANNOTATIONS = {
  "volume.beta.kubernetes.io/storage-class":
    'deprecated since v1.8; use "storageClassName" attribute instead',
  [OLD_MOUNT_OPTIONS]: 'deprecated since v1.31; use "mountOptions" attribute instead',
};
const RECYCLE =
  "The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.";

export function volumeWarnings({ metadata, spec }: PersistentVolume): string[] {
  const annotations = Object.entries(ANNOTATIONS).filter(
    ([key]) => metadata.annotations?.[key] !== undefined,
  );
  // Upstream warns about these two sources only in pods.
  const { flocker: _, quobyte: __, ...sources } = spec ?? {};
  const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return [
    ...annotations.map(([key, why]) => `metadata.annotations[${key}]: ${why}`),
    ...(spec?.persistentVolumeReclaimPolicy === "Recycle"
      ? [`spec.persistentVolumeReclaimPolicy: ${RECYCLE}`]
      : []),
    ...terms.flatMap((term, index) =>
      deprecatedTermLabels(term, `spec.nodeAffinity.required.nodeSelectorTerms[${index}]`),
    ),
    ...deprecatedSources(sources, "spec"),
  ];
}
