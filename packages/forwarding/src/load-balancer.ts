import type { Rule } from "./rule.ts";

/**
 * A rule for an external load balancer, whose backends are node ports. The components that compute
 * these rules send them to the load balancer as JSON.
 */
export interface LoadBalancerRule extends Rule {
  /**
   * The port for HTTP health checks of a node: kube-proxy's healthz port, or the Service's
   * healthCheckNodePort.
   */
  healthPort: number;
}
