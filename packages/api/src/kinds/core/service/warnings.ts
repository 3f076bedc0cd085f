import { cidrWarnings, ipWarnings } from "../../../validation/ip-warnings.ts";
import type { Service } from "../types.ts";

/** The old and the new name of the annotation that keeps traffic in its zone. */
export const HINTS = "service.kubernetes.io/topology-aware-hints";
export const TOPOLOGY_MODE = "service.kubernetes.io/topology-mode";

/**
 * Returns warnings about deprecated fields, and about fields that have no effect for a service of
 * this type.
 */
export function serviceWarnings({ metadata, spec = {} }: Service): string[] {
  const warnings: string[] = [];
  const {
    type,
    clusterIP,
    loadBalancerIP,
    externalIPs = [],
    externalName,
    sessionAffinity,
    trafficDistribution,
  } = spec;
  const isHeadless = type === "ClusterIP" && clusterIP === "None";

  if (metadata.annotations?.[HINTS] !== undefined) {
    warnings.push(`annotation ${HINTS} is deprecated, please use ${TOPOLOGY_MODE} instead`);
  }
  warnings.push(
    ...(spec.clusterIPs ?? []).flatMap((ip, index) => ipWarnings(ip, `spec.clusterIPs[${index}]`)),
  );
  if (isHeadless) {
    if (loadBalancerIP) warnings.push("spec.loadBalancerIP is ignored for headless services");
    if (externalIPs.length > 0) warnings.push("spec.externalIPs is ignored for headless services");
    if (sessionAffinity === "ClientIP") {
      warnings.push("spec.SessionAffinity is ignored for headless services");
    }
  }

  warnings.push(
    ...externalIPs.flatMap((ip, index) => ipWarnings(ip, `spec.externalIPs[${index}]`)),
  );
  if (externalIPs.length > 0 && !isHeadless && type !== "ExternalName") {
    warnings.push(
      "spec.externalIPs is deprecated and may no longer be implemented in some clusters",
    );
  }
  if (loadBalancerIP) warnings.push(...ipWarnings(loadBalancerIP, "spec.loadBalancerIP"));

  const ranges = spec.loadBalancerSourceRanges ?? [];
  warnings.push(
    ...ranges.flatMap((cidr, index) =>
      cidrWarnings(cidr, `spec.loadBalancerSourceRanges[${index}]`),
    ),
  );

  if (externalIPs.length > 0 && type === "ExternalName") {
    warnings.push('spec.externalIPs is ignored when spec.type is "ExternalName"');
  }
  if (type !== "ExternalName" && externalName) {
    warnings.push('spec.externalName is ignored when spec.type is not "ExternalName"');
  }
  if (trafficDistribution === "PreferClose") {
    warnings.push('spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"');
  }

  return warnings;
}
