import type { KubeObject } from "@flotilla/api";

/** kubectl writes the whole object into this annotation. */
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

/**
 * Replaces the values of a Secret by their sizes, as `kubectl describe` does. Other objects stay as
 * they are.
 */
export function withoutValues(object: KubeObject): KubeObject {
  if (object.apiVersion !== "v1" || object.kind !== "Secret") return object;
  const { data = {}, metadata, ...rest } = object as KubeObject & { data?: Record<string, string> };
  const sizes = Object.entries(data).map(([key, value]) => [
    key,
    `${Buffer.from(value, "base64").length} bytes`,
  ]);
  const { [LAST_APPLIED]: applied, ...annotations } = metadata.annotations ?? {};
  const hidden = applied === undefined ? annotations : { ...annotations, [LAST_APPLIED]: "hidden" };
  return {
    ...rest,
    metadata: { ...metadata, ...(metadata.annotations && { annotations: hidden }) },
    data: Object.fromEntries(sizes),
  } as KubeObject;
}
