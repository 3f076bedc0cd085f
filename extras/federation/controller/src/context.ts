import type { Clock, Logger, Random } from "@flotilla/base";
import type { ApiClient, EventRecorder, InformerFactory } from "@flotilla/client";
import type { Reconciler } from "@flotilla/controller";
import type { Members } from "./members/members.ts";
import type { Templates } from "./templates.ts";

/** The settings, named after Karmada's flags. */
export interface FederationConfig {
  /** How often each cluster's health is checked. */
  clusterStatusUpdateFrequencyMs: number;
  /** How long a cluster must fail before it counts as not ready. */
  clusterFailureThresholdMs: number;
  /** How long a cluster that wasn't ready must be healthy before it counts as ready. */
  clusterSuccessThresholdMs: number;
}

export const defaultConfig: FederationConfig = {
  clusterStatusUpdateFrequencyMs: 10_000,
  clusterFailureThresholdMs: 30_000,
  clusterSuccessThresholdMs: 30_000,
};

/** The dependencies shared by all controllers. */
export interface FederationContext {
  clock: Clock;
  random: Random;
  log: Logger;
  /** A client for the federation's API server. */
  client: ApiClient;
  informers: InformerFactory;
  templates: Templates;
  members: Members;
  config: FederationConfig;
  recorder: EventRecorder;
}

export interface FederationController {
  name: string;
  start(context: FederationContext): Reconciler;
}
