import { ageColumn, column, defineResource, nameColumn, statusSubresource } from "../../../define.ts";
import { firstFew, NONE } from "../../cells.ts";
import { type Ingress, Ingresses } from "../types.ts";
import { CLASS_ANNOTATION, validateIngress, validateIngressCreate, validateIngressStatus } from "./validation.ts";

export const ingresses = defineResource(Ingresses, {
  shortNames: ["ing"],
  subresources: [statusSubresource<Ingress>("Ingress", { validateUpdate: validateIngressStatus })],
  table: [
    nameColumn(),
    column("Class", ({ spec }) => spec?.ingressClassName ?? NONE),
    column("Hosts", hosts),
    column("Address", address),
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
      !old && ingress.metadata.annotations?.[CLASS_ANNOTATION] !== undefined && ingress.spec?.ingressClassName === undefined
        ? [`annotation "${CLASS_ANNOTATION}" is deprecated, please use 'spec.ingressClassName' instead`]
        : [],
  },
});

function hosts({ spec }: Ingress): string {
  const all = (spec?.rules ?? []).map(({ host }) => host ?? "").filter((host) => host !== "");
  return firstFew(all) || "*";
}

function address({ status }: Ingress): string {
  const all = (status?.loadBalancer?.ingress ?? []).map(({ ip, hostname }) => ip || hostname || "");
  return [...new Set(all)]
    .filter((text) => text !== "")
    .sort()
    .join(",");
}
