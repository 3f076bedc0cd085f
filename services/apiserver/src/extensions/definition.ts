import { type CustomResourceDefinition, type ResourceDefinition, trackManagedFields } from "@flotilla/api";
import type { Kernel } from "../registry/kernel.ts";
import { modifyStored } from "../registry/modify-stored.ts";

export const CRDS = "customresourcedefinitions";

/** Returns the definition of the kind CustomResourceDefinition itself. */
export const crdDefinition = ({ definitions }: Pick<Kernel, "definitions">): ResourceDefinition =>
  definitions.get("apiextensions.k8s.io", "v1", CRDS);

/**
 * Writes the status of a CustomResourceDefinition, with the server as its field manager.
 * @param next returns the new status, or undefined to change nothing
 */
export async function writeStatus(
  kernel: Kernel,
  name: string,
  next: (current: CustomResourceDefinition) => CustomResourceDefinition["status"],
): Promise<void> {
  const crds = crdDefinition(kernel);
  await modifyStored(kernel, crds, "", name, (current) => {
    const status = next(current as CustomResourceDefinition);
    if (!status) return undefined;
    const changed = { ...current, metadata: { ...current.metadata }, status };
    trackManagedFields(crds, changed, current, { manager: "kube-apiserver", subresource: "status", now_ms: kernel.clock.now() });
    return changed;
  });
}
