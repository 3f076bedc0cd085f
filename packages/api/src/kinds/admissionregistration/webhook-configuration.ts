/** Defines what validating and mutating webhook configurations have in common. */

import { ageColumn, column, defineResource, nameColumn } from "../../define.ts";
import type { ResourceDefinition } from "../../definition.ts";
import type { ResourceType } from "../../resource-type.ts";
import type { KubeObject } from "../../types.ts";
import { reservedNameWarnings } from "./reserved-names.ts";
import { defaultWebhook, validateWebhooks, type Webhook } from "./webhook-validation.ts";

type Configuration = KubeObject & { webhooks?: Webhook[] };

export function webhookConfigurations(
  type: ResourceType<Configuration>,
  defaultOwn: (webhook: Webhook) => void,
): ResourceDefinition {
  return defineResource(type, {
    categories: ["api-extensions"],
    table: [
      nameColumn(),
      column("Webhooks", ({ webhooks = [] }) => webhooks.length, { type: "integer" }),
      ageColumn(),
    ],
    defaults({ webhooks = [] }) {
      for (const webhook of webhooks) {
        defaultWebhook(webhook);
        defaultOwn(webhook);
      }
    },
    strategy: {
      tracksGeneration: true,
      allowUnconditionalUpdate: false,
      warnings: reservedNameWarnings,
      validate: ({ webhooks = [] }, errors) => validateWebhooks(webhooks, errors),
    },
  });
}
