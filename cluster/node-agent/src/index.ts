/** What flotillad shares with the agent, because the gateway is a host on the node network too. The agent itself starts in `app.ts`. */
export { FaultAgent } from "./faults/fault-agent.ts";
export { type FaultHost, LocalFaults } from "./faults/fault-host.ts";
export { createGatewayFault } from "./faults/gateway-faults.ts";
export { isIpOrCidr } from "./faults/network-interfaces.ts";
export { lossEffect } from "./faults/packet-loss.ts";
export { ContainerLink } from "./sandbox/container-link.ts";
export { ProcessNamespaces } from "./sandbox/process-namespaces.ts";
export type { Link } from "./sandbox/sandbox.ts";
