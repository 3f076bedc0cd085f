import type { ApiAccess } from "@flotilla/client";
import { Manager } from "@flotilla/controller";
import type { BaseDeps } from "@flotilla/process";
import type { Cloud, CloudManagerConfig } from "./context.ts";
import { selectControllers } from "./controllers.ts";

export interface CloudManagerDeps extends BaseDeps, Pick<ApiAccess, "client"> {
  cloud: Cloud;
}

/**
 * Creates the manager with the selected controllers.
 * @throws Error if `controllers` contains an unknown name
 */
export function createCloudManager(deps: CloudManagerDeps, config: CloudManagerConfig): Manager {
  const manager = new Manager(deps);
  const recorder = (component: string) => manager.eventRecorder({ component });
  for (const { name, start } of selectControllers(config.controllers)) {
    manager.addReconciler(name, (signal) =>
      start({ ...deps, informers: manager.informers, config, signal, recorder }),
    );
  }
  return manager;
}
