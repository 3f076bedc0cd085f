import { MutatingWebhookConfigurations } from "./types.ts";
import { webhookConfigurations } from "./webhook-configuration.ts";

export const mutatingWebhookConfigurations = webhookConfigurations(
  MutatingWebhookConfigurations,
  (webhook) => {
    webhook.reinvocationPolicy ??= "Never";
  },
);
