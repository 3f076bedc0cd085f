import type { KubeObject } from "@flotilla/api";
import { compactJson } from "../print/json.ts";

/**
 * The annotation in which `kubectl apply` stores the applied configuration, to detect removed
 * fields later.
 */
export const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/** Returns the object with its own configuration as the annotation. */
export function lastApplied(object: KubeObject): KubeObject {
  const { [LAST_APPLIED]: _, ...annotations } = object.metadata.annotations ?? {};
  const plain = { ...object, metadata: { ...object.metadata, annotations } };
  return {
    ...plain,
    metadata: {
      ...plain.metadata,
      annotations: { ...annotations, [LAST_APPLIED]: `${compactJson(plain)}\n` },
    },
  };
}
