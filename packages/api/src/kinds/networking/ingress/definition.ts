import {
  ageColumn,
  column,
  defineResource,
  nameColumn,
  statusSubresource,
} from "../../../define.ts";
import { loadBalancerWarnings } from "../../../validation/ip-warnings.ts";
import { balancerAddresses, NONE } from "../../cells.ts";
import { type Ingress, Ingresses } from "../types.ts";
import {
  CLASS_ANNOTATION,
  validateIngress,
  validateIngressCreate,
  validateIngressStatus,
} from "./validation.ts";

export const ingresses = defineResource(Ingresses, {
  shortNames: ["ing"],
  subresources: [
    statusSubresource<Ingress>("Ingress", {
      validateUpdate: validateIngressStatus,
      warnings: loadBalancerWarnings,
    }),
  ],
  table: [
    nameColumn(),
    column("Class", ({ spec }) => spec?.ingressClassName ?? NONE),
    column("Hosts", hosts),
    column("Address", ({ status }) => balancerAddresses(status?.loadBalancer?.ingress).join(",")),
    column("Ports", ({ spec }) => ((spec?.tls ?? []).length > 0 ? "80, 443" : "80")),
    ageColumn(),
  ],
  strategy: {
    tracksGeneration: true,
    prepareForCreate(ingress) {
      ingress.status = { loadBalancer: {} };
    },
    validate: validateIngress,
    validateCreate: validateIngressCreate,
    warnings: (ingress, old) =>
      !old &&
      ingress.metadata.annotations?.[CLASS_ANNOTATION] !== undefined &&
      ingress.spec?.ingressClassName === undefined
        ? [
            `annotation "${CLASS_ANNOTATION}" is deprecated, please use 'spec.ingressClassName' instead`,
          ]
        : [],
  },
});

const HOSTS_SHOWN = 3;

/**
 * Shows the first hosts. If more rules follow, upstream counts all other rules, also those without
 * a host.
 */
function hosts({ spec }: Ingress): string {
  const rules = spec?.rules ?? [];
  const listed = rules.filter(({ host }) => host).slice(0, HOSTS_SHOWN);
  const hasMore = listed.length === HOSTS_SHOWN && listed.at(-1) !== rules.at(-1);
  return (
    (listed.map(({ host }) => host).join(",") || "*") +
    (hasMore ? ` + ${rules.length - HOSTS_SHOWN} more...` : "")
  );
}
