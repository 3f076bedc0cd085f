import {
  type ApiAccess,
  createEventRecorder,
  createInformerFactory,
  type ElectionConfig,
  type EventRecorder,
  LeaderElector,
} from "@flotilla/client";
import type { Reconciler } from "@flotilla/controller";
import type { BasePorts, HealthCheck } from "@flotilla/process";
import type { Cloud, CloudManagerConfig } from "./context.ts";
import { selectControllers } from "./controllers.ts";

export interface CloudManagerPorts extends BasePorts, Pick<ApiAccess, "client"> {
  cloud: Cloud;
}

export interface CloudManager {
  checks(): HealthCheck[];
  /** Runs the controllers until the signal aborts or the lease is lost. With `election`, it first waits for the lease. */
  run(signal: AbortSignal, election?: ElectionConfig): Promise<"lost" | "stopped">;
  /** Sends the events that are still queued. */
  flush(): Promise<void>;
}

/** Creates the manager with the selected controllers. @throws Error if `controllers` contains an unknown name */
export function createCloudManager(ports: CloudManagerPorts, config: CloudManagerConfig): CloudManager {
  const selected = selectControllers(config.controllers);
  const recorders: EventRecorder[] = [];
  const running = new Map<string, Reconciler>();
  let elector: LeaderElector | undefined;

  const lead = async (signal: AbortSignal): Promise<void> => {
    const informers = createInformerFactory(ports);
    const recorder = (component: string) => {
      const made = createEventRecorder(ports, { component });
      recorders.push(made);
      return made;
    };
    for (const { name, start } of selected) {
      const reconciler = start({ ...ports, informers, config, signal, recorder });
      running.set(name, reconciler);
      reconciler.start(signal);
    }
    informers.start(signal);
    ports.log.info("controllers started", { controllers: [...running.keys()] });
    await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
    await Promise.all([...running.values()].map((reconciler) => reconciler.stopped()));
    running.clear();
  };

  return {
    checks: () => [
      ...(elector ? [{ name: "leaderElection", check: () => elector!.fault() }] : []),
      ...[...running].map(([name, reconciler]) => ({ name, check: () => reconciler.fault() })),
    ],
    run(signal, election) {
      if (!election) return lead(signal).then(() => "stopped");
      elector = new LeaderElector(ports, election);
      return elector.run(signal, lead);
    },
    async flush() {
      await Promise.all(recorders.map((recorder) => recorder.flush()));
    },
  };
}
