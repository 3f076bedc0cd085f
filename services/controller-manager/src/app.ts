import type { Clock, Logger, Random, Tracer } from "@flotilla/base";
import { type ApiAccess, withRateLimit } from "@flotilla/client";
import { Manager, type Reconciler } from "@flotilla/controller";
import type { Registry } from "prom-client";
import type { ManagerConfig } from "./config.ts";
import { selectControllers } from "./controllers.ts";
import { createMetrics } from "./metrics.ts";

export interface ControllerManagerDeps extends ApiAccess {
  clock: Clock;
  random: Random;
  log: Logger;
  tracer?: Tracer | undefined;
  /**
   * Returns clients authenticated as a service account in kube-system. If this is defined, each
   * controller uses its own account. The shared informers and the leader election always use the
   * manager's credentials.
   */
  getAccess?: ((account: string) => ApiAccess) | undefined;
}

export interface ControllerManager {
  manager: Manager;
  registry: Registry;
}

/**
 * Creates the manager with the selected controllers.
 * @throws Error if `controllers` contains an unknown name
 */
export function createControllerManager(
  deps: ControllerManagerDeps,
  config: ManagerConfig,
): ControllerManager {
  const metrics = createMetrics();
  const manager = new Manager(deps, {
    dropManagedFields: true,
    onStartedLeading: () => metrics.setLeader(true),
    onStoppedLeading: () => metrics.setLeader(false),
  });
  const shared = { ...deps, informers: manager.informers, config, metrics: metrics.reconcilers };
  for (const { name, account, rateFactors, start } of selectControllers(config.controllers)) {
    manager.add(name, (signal) => {
      const access = account === undefined ? undefined : deps.getAccess?.(account);
      const recorder = (component: string) => manager.eventRecorder({ component }, access?.client);
      const client = access?.client ?? deps.client;
      const limit = config.rateLimit && {
        perSecond: config.rateLimit.perSecond * (rateFactors?.perSecond ?? 1),
        burst: config.rateLimit.burst * (rateFactors?.burst ?? 1),
      };

      const reconcilers: Reconciler[] = [];
      start({
        ...shared,
        ...access,
        client: limit ? withRateLimit(client, deps.clock, limit, signal) : client,
        signal,
        recorder,
        started: (reconciler) => reconcilers.push(reconciler),
      });
      return reconcilers;
    });
  }
  return { manager, registry: metrics.registry };
}
