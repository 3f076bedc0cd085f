/**
 * Access to the cluster network from the host. All of it goes through the relay: start with
 * `relay.ts`.
 */
export { cloudToken, createCloud } from "./cloud.ts";
export { findEndpoints } from "./endpoints.ts";
export { getInside } from "./get-inside.ts";
export { choosePort, type HeldPort, listeningDescriptor } from "./host-port.ts";
export { publishLoadBalancers } from "./load-balancer/publish.ts";
export { PortMappings } from "./port-mappings.ts";
export { createRelay, startRelay } from "./relay.ts";
export { ServiceForwards } from "./service-forwards.ts";
