import { ageColumn, column, defineResource, nameColumn } from "../../../define.ts";
import { jsonEqual } from "../../../json-equal.ts";
import { hasSentEmpties } from "../../../schema/as-sent.ts";
import { formatLabelSelector } from "../../../selectors.ts";
import { cidrWarnings } from "../../../validation/ip-warnings.ts";
import { NetworkPolicies, type NetworkPolicy } from "../types.ts";
import { validateNetworkPolicy } from "./validation.ts";

export const networkPolicies = defineResource(NetworkPolicies, {
  shortNames: ["netpol"],
  table: [
    nameColumn(),
    column("Pod-Selector", ({ spec }) => formatLabelSelector(spec?.podSelector)),
    ageColumn(),
  ],
  defaults({ spec }) {
    if (!spec) return;
    for (const { ports } of [...(spec.ingress ?? []), ...(spec.egress ?? [])]) {
      for (const port of ports ?? []) port.protocol ??= "TCP";
    }
    if ((spec.policyTypes ?? []).length === 0) {
      spec.policyTypes = (spec.egress ?? []).length > 0 ? ["Ingress", "Egress"] : ["Ingress"];
    }
  },
  strategy: {
    tracksGeneration: true,
    validate: validateNetworkPolicy,
    warnings,
    // Upstream's comparison takes an empty list or map for a change, since the stored policy has
    // none.
    specChanged: ({ spec }, old) => !jsonEqual(spec, old.spec) || hasSentEmpties(spec),
  },
});

function warnings({ spec }: NetworkPolicy): string[] {
  const sources = (spec?.ingress ?? []).flatMap(({ from = [] }, index) =>
    from.map(({ ipBlock }, at) => [`spec.ingress[${index}].from[${at}].ipBlock`, ipBlock] as const),
  );
  const targets = (spec?.egress ?? []).flatMap(({ to = [] }, index) =>
    to.map(({ ipBlock }, at) => [`spec.egress[${index}].to[${at}].ipBlock`, ipBlock] as const),
  );
  return [...sources, ...targets].flatMap(([field, block]) => [
    ...cidrWarnings(block?.cidr ?? "", `${field}.cidr`),
    ...(block?.except ?? []).flatMap((cidr, index) =>
      cidrWarnings(cidr, `${field}.except[${index}]`),
    ),
  ]);
}
