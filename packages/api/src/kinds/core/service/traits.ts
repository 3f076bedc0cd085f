/**
 * Predicates on a Service, for validation, defaulting, and the allocation of cluster IPs and node
 * ports.
 */
import type { Service } from "../types.ts";

type Spec = NonNullable<Service["spec"]>;

/** Returns whether a Service is headless, which means that it has endpoints but no cluster IP. */
export const isHeadless = ({ clusterIP, clusterIPs }: Spec): boolean =>
  clusterIPs === undefined
    ? clusterIP === "None"
    : clusterIPs.length === 1 && clusterIPs[0] === "None";

/**
 * Returns whether Services of this type have a cluster IP (or "None"). Includes unknown types,
 * which validation rejects.
 */
export const needsClusterIp = ({ type }: Spec): boolean => type !== "ExternalName";

/** Returns whether the Service needs an internalTrafficPolicy. */
export const needsInternalTrafficPolicy = ({ type }: Spec): boolean =>
  type === "ClusterIP" || type === "NodePort" || type === "LoadBalancer";

/** Returns whether each of the Service's ports is allocated a node port. */
export const needsNodePorts = ({ type, allocateLoadBalancerNodePorts }: Spec): boolean =>
  type === "NodePort" || (type === "LoadBalancer" && allocateLoadBalancerNodePorts !== false);

export const isExternallyAccessible = ({ type, externalIPs }: Spec): boolean =>
  type === "LoadBalancer" ||
  type === "NodePort" ||
  (type === "ClusterIP" && (externalIPs ?? []).length > 0);

/**
 * Returns whether the service gets a health check port, by which load balancers find the nodes that
 * have its endpoints.
 */
export const needsHealthCheck = ({ type, externalTrafficPolicy }: Spec): boolean =>
  type === "LoadBalancer" && externalTrafficPolicy === "Local";
