import type { Definitions } from "@flotilla/api";
import type { BasePorts } from "@flotilla/process";
import type { Registry } from "prom-client";
import type { Authorizer } from "../authz/authorizer.ts";
import { WebhookClient } from "../network/webhook-client.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { type Admission, createAdmission } from "./admission.ts";
import { chosenPlugins } from "./choose.ts";
import type { PluginSettings } from "./config-file.ts";
import type { AdmissionPorts } from "./plugins/index.ts";
import { WebhookMetrics } from "./webhooks/metrics.ts";

export interface AdmissionParts {
  store: EtcdStore;
  definitions: Definitions;
  authorizer: Authorizer;
  metrics: Registry;
}

/** The settings of admission that come from flags. */
export interface AdmissionConfig extends Pick<AdmissionPorts, "tolerations"> {
  /** From the file of --admission-control-config-file. */
  pluginSettings: PluginSettings | undefined;
  enableAdmission: readonly string[];
  disableAdmission: readonly string[];
}

/** Creates the admission chain with the plug-ins that the flags choose. `close` ends its connections to webhooks. */
export function buildAdmission(
  ports: BasePorts,
  config: AdmissionConfig,
  { metrics, ...parts }: AdmissionParts,
): Admission & { close(): void } {
  const webhooks = new WebhookClient(parts.store, ports.clock, ports.random);
  const plugins = chosenPlugins(
    {
      ...ports,
      ...parts,
      webhooks,
      webhookMetrics: new WebhookMetrics(metrics),
      tolerations: config.tolerations,
      settings: config.pluginSettings,
    },
    config.enableAdmission,
    config.disableAdmission,
  );
  return { ...createAdmission(plugins), close: () => webhooks.close() };
}
