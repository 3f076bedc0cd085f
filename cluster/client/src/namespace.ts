import { ControlService } from "@flotilla/rpc/control";
import type { Control } from "./control.ts";
import { namespaceIn } from "./kubeconfig-file.ts";
import type { Settings } from "./settings.ts";

/**
 * Returns the requested namespace, or else the namespace of the user's kubectl context for this
 * cluster.
 */
export async function resolveNamespace(
  control: Control,
  settings: Settings,
  requested: string | undefined,
): Promise<string> {
  if (requested !== undefined) return requested;
  const { context } = await control.call(ControlService.kubeconfig, {});
  return namespaceIn(settings.kubeconfigFiles, context) ?? "default";
}
