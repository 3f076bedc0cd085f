import { ValidatingWebhookConfigurations } from "./types.ts";
import { webhookConfigurations } from "./webhook-configuration.ts";

export const validatingWebhookConfigurations = webhookConfigurations(
  ValidatingWebhookConfigurations,
  () => {},
);
