import {
  type ApiClient,
  type ClientConfig,
  createEventRecorder,
  createInformerFactory,
  type ElectionConfig,
  type EventRecorder,
  LeaderElector,
} from "@flotilla/client";
import type { Reconciler } from "@flotilla/controller";
import type { BasePorts, HealthCheck } from "@flotilla/process";
import type { FederationConfig } from "./context.ts";
import { CONTROLLERS } from "./controllers.ts";
import type { ApiAccess } from "./members/access.ts";
import { Kinds } from "./members/kinds.ts";
import { Members } from "./members/members.ts";
import { Templates } from "./templates.ts";

export interface FederationPorts extends BasePorts {
  client: ApiClient;
  /** Returns the kinds that the API of the federation has. */
  kinds: ApiAccess["kinds"];
  /** Connects with the API server of a member. */
  connect(config: ClientConfig): ApiAccess;
}

export interface Federation {
  checks(): HealthCheck[];
  /** Runs the controllers until the signal aborts or the lease is lost. With `election`, it first waits for the lease. */
  run(signal: AbortSignal, election?: ElectionConfig): Promise<"lost" | "stopped">;
  /** Sends the events that are still queued. */
  flush(): Promise<void>;
}

/** Creates the program that holds several clusters together. */
export function createFederation(ports: FederationPorts, config: FederationConfig): Federation {
  const running = new Map<string, Reconciler>();
  let recorder: EventRecorder | undefined;
  let elector: LeaderElector | undefined;

  const lead = async (signal: AbortSignal): Promise<void> => {
    const informers = createInformerFactory(ports);
    const members = new Members(ports);
    const templates = new Templates(new Kinds(ports.clock, ports), informers);
    recorder = createEventRecorder(ports, { component: "federation" });
    const context = { ...ports, informers, members, templates, config, recorder };
    for (const { name, start } of CONTROLLERS) running.set(name, start(context));
    for (const reconciler of running.values()) reconciler.start(signal);
    informers.start(signal);
    ports.log.info("controllers started", { controllers: [...running.keys()] });
    await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
    await Promise.all([...running.values()].map((reconciler) => reconciler.stopped()));
    running.clear();
    members.close();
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
      await recorder?.flush();
    },
  };
}
