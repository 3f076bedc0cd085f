import {
  type CustomResourceDefinition,
  type ResourceDefinition,
  trackManagedFields,
} from "@flotilla/api";
import type { ServerContext } from "../registry/context.ts";
import { modifyStored } from "../registry/modify-stored.ts";

export const CRDS = "customresourcedefinitions";

/** Returns the definition of the kind CustomResourceDefinition itself. */
export const crdDefinition = ({
  definitions,
}: Pick<ServerContext, "definitions">): ResourceDefinition =>
  definitions.get("apiextensions.k8s.io", "v1", CRDS);

/**
 * Writes the status of a CustomResourceDefinition, with the server as its field manager.
 * @param next returns the new status, or undefined to change nothing
 */
export async function writeStatus(
  ctx: ServerContext,
  name: string,
  next: (current: CustomResourceDefinition) => CustomResourceDefinition["status"],
): Promise<void> {
  const crds = crdDefinition(ctx);
  await modifyStored(ctx, crds, "", name, (current) => {
    const status = next(current as CustomResourceDefinition);
    if (!status) return undefined;
    const changed = { ...current, metadata: { ...current.metadata }, status };
    trackManagedFields(crds, changed, current, {
      manager: "kube-apiserver",
      subresource: "status",
      nowMs: ctx.clock.now(),
    });
    return changed;
  });
}
