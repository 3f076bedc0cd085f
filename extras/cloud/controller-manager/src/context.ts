import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient, EventRecorder, InformerFactory } from "@flotilla/client";
import type { CloudClient } from "@flotilla/cloud-api";
import type { Reconciler } from "@flotilla/controller";

/** The cloud API methods that the controllers use. */
export type Cloud = Pick<CloudClient, "list" | "find" | "create" | "put" | "delete" | "act">;

/** The settings, named after upstream's flags. */
export interface CloudManagerConfig {
  controllers: string[];
  clusterName: string;
  /** How often the state of nodes that aren't Ready is compared with the cloud. */
  nodeMonitorPeriodMs: number;
  /** How often the addresses of all nodes are compared with the cloud. */
  nodeStatusUpdateFrequencyMs: number;
  routeReconciliationPeriodMs: number;
  concurrentServiceSyncs: number;
}

export const defaultConfig: CloudManagerConfig = {
  controllers: ["*"],
  clusterName: "kubernetes",
  nodeMonitorPeriodMs: 5_000,
  nodeStatusUpdateFrequencyMs: 5 * 60_000,
  routeReconciliationPeriodMs: 10_000,
  concurrentServiceSyncs: 1,
};

/** The dependencies shared by all controllers. */
export interface CloudContext {
  clock: Clock;
  random: Random;
  log: Logger;
  client: ApiClient;
  cloud: Cloud;
  informers: InformerFactory;
  config: CloudManagerConfig;
  signal: AbortSignal;
  recorder(component: string): EventRecorder;
}

export interface CloudController {
  /** The controller's upstream name, which `--controllers` accepts. */
  name: string;
  /** The controller's upstream name before version 1.28. */
  alias: string;
  start(context: CloudContext): Reconciler;
}
