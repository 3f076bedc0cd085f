import { healthy, type KindRules } from "./rules.ts";

/**
 * The rules for Services. The addresses of a load balancer in each cluster become the addresses of
 * the Service in the federation. Their host name is the cluster's name.
 */
export const service: KindRules = {
  apiVersion: "v1",
  kind: "Service",
  health: ({ spec, status = {} }) =>
    healthy(spec.type !== "LoadBalancer" || (status.loadBalancer?.ingress ?? []).length > 0),
  aggregate: ({ spec }, members) => {
    if (spec.type !== "LoadBalancer") return { loadBalancer: {} };
    const ingress = members.flatMap(({ cluster, status }) =>
      (status["loadBalancer"]?.ingress ?? []).map((one: object) => ({ hostname: cluster, ...one })),
    );
    return { loadBalancer: ingress.length > 0 ? { ingress } : {} };
  },
};
