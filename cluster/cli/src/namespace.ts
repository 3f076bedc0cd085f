import { ControlService } from "@flotilla/rpc/control";
import type { Control } from "./control.ts";
import { namespaceIn } from "./kubeconfig-file.ts";
import type { Settings } from "./settings.ts";

/** Returns the given namespace, or else that of the user's kubectl context for this cluster. */
export async function resolveNamespace(control: Control, settings: Settings, given: string | undefined): Promise<string> {
  if (given !== undefined) return given;
  const { context } = await control.call(ControlService.kubeconfig, {});
  return namespaceIn(settings.kubeconfigFiles, context) ?? "default";
}
