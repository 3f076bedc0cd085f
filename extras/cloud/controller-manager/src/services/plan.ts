import {
  getSourceRanges,
  isExternallyAccessible,
  KUBE_PROXY_HEALTH_PORT,
  type Node,
  type Service,
  type Stored,
} from "@flotilla/api";
import { type LoadBalancerSpec, parseInstanceId } from "@flotilla/cloud-api";

export const FINALIZER = "service.kubernetes.io/load-balancer-cleanup";

/**
 * Returns the ID of a Service's load balancer, derived from its UID like upstream's default name.
 */
export const getBalancerId = ({ metadata }: Stored<Service>): string =>
  `a${metadata.uid.replaceAll("-", "")}`.slice(0, 32);

/**
 * Returns whether a Service needs a load balancer from this cloud. Services with a
 * loadBalancerClass are handled by that class's controller.
 */
export const wantsLoadBalancer = ({ metadata, spec }: Service): boolean =>
  spec?.type === "LoadBalancer" &&
  spec.loadBalancerClass === undefined &&
  !metadata.deletionTimestamp;

/**
 * Returns the desired load balancer spec for a Service.
 * @throws Error if the cloud doesn't support it
 */
export function buildBalancerSpec(service: Service, nodes: readonly Node[]): LoadBalancerSpec {
  const { spec = {} } = service;
  const listeners = (spec.ports ?? []).map(({ port = 0, protocol = "TCP", nodePort }) => {
    if (protocol !== "TCP" && protocol !== "UDP") {
      throw new Error(`load balancers forward TCP and UDP, but not ${protocol}`);
    }
    if (!nodePort) {
      throw new Error(
        "load balancers forward to node ports, so each port needs one: set allocateLoadBalancerNodePorts to true",
      );
    }
    return { protocol, port, instancePort: nodePort } as const;
  });

  const isLocal = spec.externalTrafficPolicy === "Local";
  return {
    listeners,
    instances: nodes
      .filter(isExternallyAccessible)
      .map((node) => parseInstanceId(node.spec?.providerID))
      .filter((id) => id !== undefined)
      .sort(),
    // With externalTrafficPolicy Local, only nodes with local endpoints pass this health check.
    healthPort: (isLocal && spec.healthCheckNodePort) || KUBE_PROXY_HEALTH_PORT,
    sourceRanges: getSourceRanges(service),
    affinitySeconds:
      spec.sessionAffinity === "ClientIP"
        ? (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? 10_800)
        : 0,
    preserveClientIp: isLocal,
    ipFamilies: (spec.ipFamilies ?? ["IPv4"]) as LoadBalancerSpec["ipFamilies"],
    ...(spec.loadBalancerIP ? { address: spec.loadBalancerIP } : {}),
  };
}
